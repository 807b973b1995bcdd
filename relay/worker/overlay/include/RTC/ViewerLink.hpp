// SPDX-License-Identifier: Apache-2.0
// The worker's part of congestion control for one transport. It numbers outgoing packets, reports the feedback on them
// to the relay, and carries out the relay's controls (fbs/viewerLink.fbs).
#ifndef NESTRI_VIEWER_LINK_HPP
#define NESTRI_VIEWER_LINK_HPP

#include "common.hpp"
#include "channel/ChannelSocket.hpp"
#include "FBS/viewerLink.h"
#include "RTC/Consumer.hpp"
#include "RTC/RTCP/packet/TransportWideCcPacket.hpp"
#include "handles/TimerHandleInterface.hpp"
#include "link_meter.h"
#include <memory>

namespace RTC
{
	class Transport;

	class ViewerLink : public Channel::ChannelSocket::RequestHandler, public TimerHandleInterface::Listener
	{
	public:
		explicit ViewerLink(Transport& transport);
		~ViewerLink() override;

	public:
		// Sends the packet, and then the FEC that is due.
		void SendMedia(Consumer* consumer, RTP::Packet* packet);
		// False if the budget for retransmissions is used up.
		bool Retransmit(Consumer* consumer, RTP::Packet* packet);
		void ReceiveFeedback(const RTCP::TransportWideCcPacket* feedback);
		void HandleRequest(Channel::ChannelRequest* request) override;
		void OnTimer(TimerHandleInterface* timer) override;

	private:
		bool ShouldReport(const nestri::LinkReport& report, int64_t nowUs);
		void SendMetered(Consumer* consumer, RTP::Packet* packet, bool isMedia);
		void PadTo(int64_t kbps);
		void Move(Consumer* consumer, const std::string& producerId);

	private:
		Transport& transport;
		SharedInterface* const shared;
		// Its address on the channel.
		const std::string id;
		uint16_t wideSeq{ 0 };
		nestri::LinkMeter meter;
		bool takesSecondRendition{ false };

		// Exists while the link is padded.
		std::unique_ptr<TimerHandleInterface> paddingTimer;
		int64_t paddedKbps{ 0 };
		int64_t paddedAtUs{ 0 };
		// What LinkMeter::sentBytes() would be at the padded bitrate.
		int64_t dueBytes{ 0 };

		FBS::ViewerLink::Reports reports{ FBS::ViewerLink::Reports::NONE };
		std::optional<int64_t> emptyDelayUs;
		int64_t checkedAtUs{ 0 };
		int64_t troubledUntilUs{ 0 };
		int64_t nextReportAtUs{ 0 };
	};
} // namespace RTC

#endif
