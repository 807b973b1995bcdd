// SPDX-License-Identifier: Apache-2.0
#define MS_CLASS "RTC::ViewerLink"

#include "RTC/ViewerLink.hpp"
#include "Logger.hpp"
#include "MediaSoupErrors.hpp"
#include "RTC/Consts.hpp"
#include "RTC/Router.hpp"
#include "RTC/Transport.hpp"
#include "Utils.hpp"

namespace RTC
{
	/* Static. */

	// Both are below what the relay's controller takes for a full line.
	static constexpr int64_t TroubleQueueUs{ 20'000 };
	static constexpr double TroubleLossShare{ 0.08 };
	static constexpr int64_t TroubleLastsUs{ 1'000'000 };
	// Often enough for the controller to know the delay without a queue.
	static constexpr int64_t CleanReportIntervalUs{ 5'000'000 };
	// The known delay rises by 1 ms a second, to follow drifting clocks and longer routes.
	static constexpr int64_t DelayDriftDivisor{ 1'000 };
	static constexpr int64_t PaddingIntervalMs{ 5 };
	// A late timer makes up for no more than this, and a large frame holds the padding back no longer than that.
	static constexpr int64_t PaddingBurstUs{ 20'000 };
	static constexpr int64_t PaddingDebtUs{ 500'000 };
	static constexpr size_t PaddingPacketBytes{ 1'200 };
	static constexpr auto RouterTransportCcId = static_cast<uint8_t>(RTP::Types::RtpHeaderExtensionUriType::TRANSPORT_WIDE_CC_01);
	static constexpr auto RouterMidId         = static_cast<uint8_t>(RTP::Types::RtpHeaderExtensionUriType::MID);

	// Changes only the bytes: the packet still finds the extension under `knownId`.
	static void WriteExtensionId(RTP::Packet* packet, uint8_t knownId, uint8_t id)
	{
		uint8_t length;
		const uint8_t* value = packet->GetExtensionValue(knownId, length);

		if (!value)
		{
			return;
		}

		const bool isOneByte = packet->HasOneByteExtensions();
		auto* bytes          = const_cast<uint8_t*>(packet->GetBuffer());

		bytes[value - bytes - (isOneByte ? 1 : 2)] = isOneByte ? (id << 4) | (length - 1) : id;
	}

	/* Instance methods. */

	ViewerLink::ViewerLink(Transport& transport)
	  : transport(transport), shared(transport.shared), id(transport.id + "/link")
	{
		MS_TRACE();

		this->shared->GetChannelMessageRegistrator()->RegisterHandler(this->id, this, nullptr);
	}

	ViewerLink::~ViewerLink()
	{
		MS_TRACE();

		this->shared->GetChannelMessageRegistrator()->UnregisterHandler(this->id);
	}

	void ViewerLink::HandleRequest(Channel::ChannelRequest* request)
	{
		MS_TRACE();

		const auto* control = request->data->body_as<FBS::ViewerLink::Control>();

		// With any other request, the relay only asks whether this worker has links.
		if (!control)
		{
			return request->Accept();
		}

		this->reports = control->reports().value_or(this->reports);

		if (const auto kbps = control->paddedKbps())
		{
			PadTo(*kbps);
		}

		if (control->consumerId())
		{
			auto* consumer = this->transport.AssertAndGetConsumerById(control->consumerId()->str(), request->methodStr);

			if (const auto percent = control->fecPercent())
			{
				consumer->parity.SetPercent(*percent);
			}

			if (control->producerId())
			{
				Move(consumer, control->producerId()->str());
			}
		}

		request->Accept();
	}

	void ViewerLink::SendMedia(Consumer* consumer, RTP::Packet* packet)
	{
		MS_TRACE();

		SendMetered(consumer, packet, /*isMedia*/ true);

		if (consumer->parity.IsOn())
		{
			consumer->parity.Protect(
			  packet,
			  consumer->GetKind() == RTP::Types::MediaKind::VIDEO,
			  [this, consumer](RTP::Packet* redundant) { SendMetered(consumer, redundant, /*isMedia*/ false); });
		}
	}

	bool ViewerLink::Retransmit(Consumer* consumer, RTP::Packet* packet)
	{
		MS_TRACE();

		if (!this->meter.mayResend(packet->GetLength(), this->shared->GetTimeUs()))
		{
			return false;
		}

		SendMetered(consumer, packet, /*isMedia*/ false);

		return true;
	}

	void ViewerLink::ReceiveFeedback(const RTCP::TransportWideCcPacket* feedback)
	{
		MS_TRACE();

		// Without times of arrival it says nothing about a queue.
		if (!feedback->HasDeltas())
		{
			return;
		}

		this->meter.beginFeedback(feedback->GetBaseSequenceNumber());

		int64_t arrivedUs = feedback->GetBaseTimeUs();

		for (const auto& received : feedback->GetReceivedRtpPackets())
		{
			arrivedUs += received.deltaTicks * RTCP::TransportWideCcPacket::DeltaTickUs;
			this->meter.arrived(received.sequenceNumber, arrivedUs);
		}

		const int64_t nowUs = this->shared->GetTimeUs();
		const auto report   = this->meter.endFeedback(nowUs);

		if (!report || !ShouldReport(*report, nowUs))
		{
			return;
		}

		auto* notifier = this->shared->GetChannelNotifier();
		FBS::ViewerLink::ReportBuilder builder(notifier->GetBufferBuilder());

		builder.add_delayMs(report->delayUs / 1e3);
		builder.add_arrivedMs(report->arrivedUs / 1e3);
		builder.add_ageMs(report->ageUs / 1e3);
		builder.add_receivedBytes(report->receivedBytes);
		builder.add_lostBytes(report->lostBytes);
		builder.add_inFlightBytes(report->inFlightBytes);
		builder.add_mediaBytes(report->mediaBytes);

		notifier->Emit(this->id, builder.Finish());
	}

	// Each report costs the relay as much CPU as dozens of packets, so spectators get sparse ones.
	bool ViewerLink::ShouldReport(const nestri::LinkReport& report, int64_t nowUs)
	{
		MS_TRACE();

		if (this->reports != FBS::ViewerLink::Reports::SPARSE)
		{
			return this->reports == FBS::ViewerLink::Reports::ALL;
		}

		const int64_t driftUs = (nowUs - std::exchange(this->checkedAtUs, nowUs)) / DelayDriftDivisor;

		this->emptyDelayUs = std::min(report.delayUs, this->emptyDelayUs.value_or(report.delayUs) + driftUs);

		if (
		  report.delayUs - *this->emptyDelayUs > TroubleQueueUs ||
		  report.lostBytes > TroubleLossShare * (report.lostBytes + report.receivedBytes) ||
		  this->takesSecondRendition || this->paddingTimer)
		{
			this->troubledUntilUs = nowUs + TroubleLastsUs;
		}

		if (nowUs >= this->troubledUntilUs && nowUs < this->nextReportAtUs)
		{
			return false;
		}

		this->nextReportAtUs = nowUs + CleanReportIntervalUs;

		return true;
	}

	// Numbers a packet for transport-wide feedback, and sends it.
	void ViewerLink::SendMetered(Consumer* consumer, RTP::Packet* packet, bool isMedia)
	{
		MS_TRACE();

		const uint8_t id = consumer->GetRtpExtensionMapping().transportWideCc01;
		uint8_t length{ 0 };
		uint8_t* number = id == 0 ? nullptr : packet->GetExtensionValue(RouterTransportCcId, length);

		if (length != 2)
		{
			return this->transport.SendRtpPacket(consumer, packet);
		}

		Utils::Byte::Set2Bytes(number, 0, ++this->wideSeq);
		this->meter.sent(this->wideSeq, packet->GetLength(), isMedia, this->shared->GetTimeUs());

		if (id == RouterTransportCcId)
		{
			return this->transport.SendRtpPacket(consumer, packet);
		}

		// A WHEP player has chosen the id. Other consumers send the same packet next.
		WriteExtensionId(packet, RouterTransportCcId, id);
		WriteExtensionId(packet, id, RouterTransportCcId);
		this->transport.SendRtpPacket(consumer, packet);
		WriteExtensionId(packet, RouterTransportCcId, RouterTransportCcId);
		WriteExtensionId(packet, id, id);
	}

	void ViewerLink::PadTo(int64_t kbps)
	{
		MS_TRACE();

		this->paddedKbps = kbps;

		if (kbps == 0)
		{
			this->paddingTimer.reset();
		}
		else if (!this->paddingTimer)
		{
			this->paddedAtUs = this->shared->GetTimeUs();
			this->dueBytes   = this->meter.sentBytes();
			this->paddingTimer.reset(this->shared->CreateTimer(this, "transport-padding"));
			this->paddingTimer->Start(PaddingIntervalMs, PaddingIntervalMs);
		}
	}

	// Sends empty packets in the video's retransmission stream: receivers report them, and miss none that is lost.
	void ViewerLink::OnTimer(TimerHandleInterface* /*timer*/)
	{
		MS_TRACE();

		const int64_t nowUs = this->shared->GetTimeUs();
		const auto bytesIn  = [this](int64_t us) { return this->paddedKbps * us / 8'000; };
		const int64_t due   = this->dueBytes + bytesIn(nowUs - std::exchange(this->paddedAtUs, nowUs));
		const int64_t sent  = this->meter.sentBytes();

		this->dueBytes = std::clamp(due, sent - bytesIn(PaddingDebtUs), sent + bytesIn(PaddingBurstUs));

		if (this->transport.mapRtxSsrcConsumer.empty())
		{
			return;
		}

		auto* consumer = this->transport.mapRtxSsrcConsumer.begin()->second;
		auto* stream   = consumer->rtpStreams.front().get();

		if (!stream->HasRtx())
		{
			return;
		}

		// RTP padding ends at 255 bytes, so the bulk is padding between header extensions (RFC 8285, 4.1.2).
		constexpr uint8_t VersionPaddingExtension{ 0xB0 };
		constexpr uint16_t OneByteProfile{ 0xBEDE };
		constexpr size_t HeaderBytes{ 16 };
		constexpr uint8_t TailBytes{ 252 };
		alignas(4) uint8_t bytes[PaddingPacketBytes]{ VersionPaddingExtension, *stream->GetRtxPayloadType() };

		Utils::Byte::Set4Bytes(bytes, 4, stream->GetMaxPacketTs());
		Utils::Byte::Set4Bytes(bytes, 8, *stream->GetRtxSsrc());
		Utils::Byte::Set2Bytes(bytes, 12, OneByteProfile);
		Utils::Byte::Set2Bytes(bytes, 14, (PaddingPacketBytes - HeaderBytes - TailBytes) / 4);
		bytes[HeaderBytes]            = (RouterTransportCcId << 4) | 1;
		bytes[PaddingPacketBytes - 1] = TailBytes;

		// Firefox drops a packet without the MID before it notes its arrival.
		constexpr size_t MidAt{ HeaderBytes + 3 };
		const size_t midBytes = consumer->GetRtpParameters().mid.copy(
		  reinterpret_cast<char*>(&bytes[MidAt + 1]), Consts::MidRtpExtensionMaxLength);

		bytes[MidAt] = midBytes == 0 ? 0 : (RouterMidId << 4) | (midBytes - 1);

		const std::unique_ptr<RTP::Packet> packet{ RTP::Packet::Parse(bytes, PaddingPacketBytes) };

		for (int64_t missing = this->dueBytes - sent; missing > 0; missing -= PaddingPacketBytes)
		{
			packet->SetSequenceNumber(stream->NextRtxSeq());
			// It counts as media because it stands for video that the line could carry.
			SendMetered(consumer, packet.get(), /*isMedia*/ true);
		}
	}

	// The consumer is paused, so it resumes at a key frame with continuous sequence numbers.
	void ViewerLink::Move(Consumer* consumer, const std::string& producerId)
	{
		MS_TRACE();

		auto& router     = dynamic_cast<Router&>(*this->transport.listener);
		const auto found = router.mapProducers.find(producerId);

		if (found == router.mapProducers.end())
		{
			MS_THROW_NOT_FOUND_ERROR("Producer not found [producerId:%s]", producerId.c_str());
		}

		auto* producer = found->second;

		if (!consumer->IsPaused() || consumer->GetType() != RTP::Types::RtpParametersType::SIMPLE)
		{
			MS_THROW_TYPE_ERROR("only a paused Consumer without layers can be moved");
		}

		auto* previous = std::exchange(router.mapConsumerProducer.at(consumer), producer);

		router.mapProducerConsumers.at(previous).erase(consumer);
		router.mapProducerConsumers.at(producer).insert(consumer);
		this->takesSecondRendition = producerId != consumer->producerId;

		const auto& streams = producer->GetRtpStreams();

		consumer->ProducerRtpStream(streams.empty() ? nullptr : streams.begin()->first, 0);
		consumer->ProducerRtpStreamScores(producer->GetRtpStreamScores());

		return producer->IsPaused() ? consumer->ProducerPaused() : consumer->ProducerResumed();
	}
} // namespace RTC
