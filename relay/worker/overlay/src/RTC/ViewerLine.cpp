// SPDX-License-Identifier: Apache-2.0
#define MS_CLASS "RTC::ViewerLine"

#include "RTC/ViewerLine.hpp"
#include "Logger.hpp"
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
	static constexpr auto RouterTransportCcId = static_cast<uint8_t>(RtpHeaderExtensionUri::Type::TRANSPORT_WIDE_CC_01);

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

	bool ViewerLine::IsNews(const nestri::LinkReport& report, int64_t nowUs)
	{
		MS_TRACE();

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

	// Numbers a packet for transport-wide feedback without mediasoup's bandwidth estimator, and sends it.
	void Transport::SendMetered(Consumer* consumer, RTP::Packet* packet, bool isMedia)
	{
		MS_TRACE();

		const uint8_t id = consumer->GetRtpHeaderExtensionIds().transportWideCc01;
		uint8_t length{ 0 };
		uint8_t* number = id == 0 ? nullptr : packet->GetExtensionValue(RouterTransportCcId, length);

		if (length != 2)
		{
			return SendRtpPacket(consumer, packet);
		}

		Utils::Byte::Set2Bytes(number, 0, ++this->transportWideCcSeq);
		this->linkMeter.sent(this->transportWideCcSeq, packet->GetLength(), isMedia, this->shared->GetTimeUs());

		if (id == RouterTransportCcId)
		{
			return SendRtpPacket(consumer, packet);
		}

		// A WHEP player has chosen the id. Other consumers send the same packet next.
		WriteExtensionId(packet, RouterTransportCcId, id);
		WriteExtensionId(packet, id, RouterTransportCcId);
		SendRtpPacket(consumer, packet);
		WriteExtensionId(packet, RouterTransportCcId, RouterTransportCcId);
		WriteExtensionId(packet, id, id);
	}

	// Fills the line up to `bitrate` from now on. 0 ends that.
	void Transport::PadTo(int64_t bitrate)
	{
		MS_TRACE();

		this->line.paddedBitrate = bitrate;

		if (bitrate == 0)
		{
			this->line.paddingTimer.reset();
		}
		else if (!this->line.paddingTimer)
		{
			this->line.paddedAtUs = this->shared->GetTimeUs();
			this->line.dueBytes   = this->linkMeter.sentBytes();
			this->line.paddingTimer.reset(this->shared->CreateTimer(this, "transport-padding"));
			this->line.paddingTimer->Start(PaddingIntervalMs, PaddingIntervalMs);
		}
	}

	// Sends empty packets in the video's retransmission stream: receivers report them, and miss none that is lost.
	void Transport::SendPadding()
	{
		MS_TRACE();

		const int64_t nowUs = this->shared->GetTimeUs();
		const auto bytesIn  = [this](int64_t us) { return this->line.paddedBitrate / 8'000 * us / 1'000; };
		const int64_t due   = this->line.dueBytes + bytesIn(nowUs - std::exchange(this->line.paddedAtUs, nowUs));
		const int64_t sent  = this->linkMeter.sentBytes();

		this->line.dueBytes = std::clamp(due, sent - bytesIn(PaddingDebtUs), sent + bytesIn(PaddingBurstUs));

		if (this->mapRtxSsrcConsumer.empty())
		{
			return;
		}

		auto* consumer = this->mapRtxSsrcConsumer.begin()->second;
		auto* stream   = consumer->GetFirstRtpStream();

		// RTP padding ends at 255 bytes, so the bulk is padding between header extensions (RFC 8285, 4.1.2).
		constexpr uint8_t VersionPaddingExtension{ 0xB0 };
		constexpr uint16_t OneByteProfile{ 0xBEDE };
		constexpr size_t HeaderBytes{ 16 };
		constexpr uint8_t TailBytes{ 252 };
		alignas(4) uint8_t bytes[PaddingPacketBytes]{ VersionPaddingExtension, stream->GetRtxPayloadType() };

		Utils::Byte::Set4Bytes(bytes, 4, stream->GetMaxPacketTs());
		Utils::Byte::Set4Bytes(bytes, 8, stream->GetRtxSsrc());
		Utils::Byte::Set2Bytes(bytes, 12, OneByteProfile);
		Utils::Byte::Set2Bytes(bytes, 14, (PaddingPacketBytes - HeaderBytes - TailBytes) / 4);
		bytes[HeaderBytes]            = (RouterTransportCcId << 4) | 1;
		bytes[PaddingPacketBytes - 1] = TailBytes;

		// Firefox drops a packet without the MID before it notes its arrival.
		constexpr size_t MidAt{ HeaderBytes + 3 };
		const size_t midBytes = consumer->GetRtpParameters().mid.copy(
		  reinterpret_cast<char*>(&bytes[MidAt + 1]), Consts::MidRtpExtensionMaxLength);

		bytes[MidAt] = midBytes == 0 ? 0 : (static_cast<uint8_t>(RtpHeaderExtensionUri::Type::MID) << 4) | (midBytes - 1);

		const std::unique_ptr<RTP::Packet> packet{ RTP::Packet::Parse(bytes, PaddingPacketBytes) };

		for (int64_t missing = this->line.dueBytes - sent; missing > 0; missing -= PaddingPacketBytes)
		{
			packet->SetSequenceNumber(stream->NextRtxSeq());
			// It counts as media because it stands for video that the line could carry.
			SendMetered(consumer, packet.get(), /*isMedia*/ true);
		}
	}

	void Transport::OnConsumerRenditionChanged(Consumer* consumer)
	{
		MS_TRACE();

		this->line.takesSecondRendition = consumer->takesSecondRendition;
		this->listener->OnTransportConsumerRenditionChanged(consumer);
	}

	// The two renditions are the video producers with the same CNAME. The consumer is paused, so it goes on at a key frame.
	void Router::OnTransportConsumerRenditionChanged(Consumer* consumer)
	{
		MS_TRACE();

		auto*& current = this->mapConsumerProducer.at(consumer);

		for (const auto& [id, producer] : this->mapProducers)
		{
			const bool isSecond = id != consumer->producerId;

			if (
			  producer == current || isSecond != consumer->takesSecondRendition ||
			  producer->GetKind() != Media::Kind::VIDEO ||
			  producer->GetRtpParameters().rtcp.cname != current->GetRtpParameters().rtcp.cname)
			{
				continue;
			}

			this->mapProducerConsumers.at(current).erase(consumer);
			this->mapProducerConsumers.at(producer).insert(consumer);
			current = producer;

			const auto& streams = producer->GetRtpStreams();

			consumer->ProducerRtpStream(streams.empty() ? nullptr : streams.begin()->first, 0);
			consumer->ProducerRtpStreamScores(producer->GetRtpStreamScores());

			return producer->IsPaused() ? consumer->ProducerPaused() : consumer->ProducerResumed();
		}
	}
} // namespace RTC
