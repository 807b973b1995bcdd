// SPDX-License-Identifier: Apache-2.0
// Finds the start of an H.265 key frame (RFC 7798), at which a new consumer begins. The worker needs nothing else of it.
#ifndef MS_RTC_RTP_CODECS_H265_HPP
#define MS_RTC_RTP_CODECS_H265_HPP

#include "RTC/RTP/Codecs/H264.hpp"
#include "Utils.hpp"

namespace RTC::RTP::Codecs::H265
{
	// A key frame begins with the video parameter set, alone or in an aggregation packet.
	inline bool IsKeyFrame(const uint8_t* data, size_t len)
	{
		constexpr int VideoParameterSet{ 32 };
		constexpr int Aggregation{ 48 };

		const auto typeAt = [data](size_t offset) { return (data[offset] >> 1) & 0x3F; };

		if (len < 2 || typeAt(0) != Aggregation)
		{
			return len >= 2 && typeAt(0) == VideoParameterSet;
		}

		for (size_t offset{ 2 }; offset + 2 < len; offset += 2 + Utils::Byte::Get2Bytes(data, offset))
		{
			if (typeAt(offset + 2) == VideoParameterSet)
			{
				return true;
			}
		}

		return false;
	}

	// Without layers, H.264's descriptor says all there is to say.
	inline void ProcessRtpPacket(RTP::Packet* packet)
	{
		auto descriptor = std::make_unique<H264::PayloadDescriptor>();

		descriptor->isKeyFrame = IsKeyFrame(packet->GetPayload(), packet->GetPayloadLength());
		packet->SetPayloadDescriptorHandler(std::make_unique<H264::PayloadDescriptorHandler>(std::move(descriptor)));
	}
} // namespace RTC::RTP::Codecs::H265

#endif
