// SPDX-License-Identifier: Apache-2.0
// Redundant packets for one consumer, from which the receiver restores lost ones without asking. Video gets FlexFEC
// (draft-ietf-payload-flexible-fec-scheme-03), and each audio packet is sent twice.
#ifndef MS_RTC_PARITY_HPP
#define MS_RTC_PARITY_HPP

#include "RTC/RTP/Packet.hpp"
#include <functional>
#include <vector>

namespace RTC
{
	class Parity
	{
	public:
		// The packet is valid only during the call.
		using Send = std::function<void(RTP::Packet*)>;

	public:
		// Bytes of parity for 100 bytes of video; 0 is off. For audio, any other value is on.
		void SetPercent(uint8_t percent);
		bool IsOn() const
		{
			return this->percent > 0;
		}
		// Takes each packet as it was sent, and calls `send` for the redundant packets that are due. Those of video have
		// a transport-wide number that the caller must fill in.
		void Protect(const RTP::Packet* packet, bool isVideo, const Send& send);

	private:
		using Bytes = std::vector<uint8_t>;

		void RepeatPrevious(const RTP::Packet* packet, const Send& send);
		void Add(const RTP::Packet* packet);
		void EndBlock(size_t rows, const Send& send);
		void SendRow(const std::vector<const Bytes*>& covered, const Send& send);
		double AffordableRows() const;

	private:
		uint8_t percent{ 0 };
		uint16_t seq{ 0 };
		// Negative after a frame whose parity was rounded up.
		double creditBytes{ 0 };
		// The packets that are not protected yet, in ascending order.
		std::vector<Bytes> block;
	};
} // namespace RTC

#endif
