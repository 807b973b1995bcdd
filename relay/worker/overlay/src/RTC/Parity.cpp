// SPDX-License-Identifier: Apache-2.0
// A block is a frame, a part of a large one, or several small ones. Each of its parity packets, a row, is the XOR of
// some of its packets.
#define MS_CLASS "RTC::Parity"

#include "RTC/Parity.hpp"
#include "RTC/RTP/RtpTypes.hpp"
#include "Utils.hpp"
#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <memory>

namespace RTC
{
	// relay/src/sdp/parity.ts offers the same two values.
	static constexpr uint8_t ParityPayloadType{ 99 };
	static constexpr uint32_t ParitySsrcOffset{ 2 };

	static constexpr size_t MaxBlockPackets{ 24 };
	static constexpr size_t MaxRows{ 10 };
	static constexpr size_t FixedHeaderBytes{ 12 };
	// With the transport-wide number as its only extension.
	static constexpr size_t RowRtpHeaderBytes{ 20 };
	// With a mask in two parts, of 15 and 31 bits. The bit before each part says whether it is the last.
	static constexpr size_t FecHeaderBytes{ 24 };
	static constexpr uint16_t FirstMaskBits{ 15 };
	static constexpr uint16_t MaskBits{ 46 };
	static constexpr size_t RowOverheadBytes{ RowRtpHeaderBytes + FecHeaderBytes - FixedHeaderBytes };
	static constexpr uint8_t WideSeqId{ static_cast<uint8_t>(RTP::Types::RtpHeaderExtensionUriType::TRANSPORT_WIDE_CC_01) };

	static uint16_t seqOfBytes(const std::vector<uint8_t>& packet)
	{
		return Utils::Byte::Get2Bytes(packet.data(), 2);
	}

	// For each packet of a block, the set of rows that cover it. Two lost packets can be restored if their sets differ,
	// as in a Hamming code. Small sets come first, because a row helps only if all but one of its packets are there.
	// Single rows come last, because the row itself may be the second loss. Rotating spreads the sets over the rows.
	static std::vector<unsigned> makeRowSets(size_t rows)
	{
		const unsigned all = (1u << rows) - 1;
		std::vector<unsigned> sets;

		for (size_t step{ 1 }; step <= rows; ++step)
		{
			const auto size = static_cast<int>((step % rows) + 1);

			for (unsigned first{ 1 }; first <= all && sets.size() < MaxBlockPackets; ++first)
			{
				unsigned set = first;

				while (std::popcount(set) == size && std::find(sets.begin(), sets.end(), set) == sets.end())
				{
					sets.push_back(set);
					set = ((set << 1) | (set >> (rows - 1))) & all;
				}
			}
		}

		return sets;
	}

	void Parity::SetPercent(uint8_t percent)
	{
		this->percent = percent;

		if (!IsOn())
		{
			this->block.clear();
			this->creditBytes = 0;
		}
	}

	void Parity::Protect(const RTP::Packet* packet, bool isVideo, const Send& send)
	{
		if (!isVideo)
		{
			RepeatPrevious(packet, send);

			return;
		}

		if (!this->block.empty())
		{
			const uint16_t base   = seqOfBytes(this->block.front());
			const uint16_t last   = seqOfBytes(this->block.back()) - base;
			const uint16_t offset = packet->GetSequenceNumber() - base;

			// Packets that were lost before this relay leave gaps, and come late.
			if (offset <= last || offset >= MaskBits)
			{
				EndBlock(std::lround(AffordableRows()), send);
			}
		}

		Add(packet);

		// Rounded up at the end of a frame, so that its repair seldom waits for the next frame.
		if (packet->HasMarker() && this->creditBytes > 0)
		{
			EndBlock(static_cast<size_t>(std::ceil(AffordableRows())), send);
		}
		else if (this->block.size() == MaxBlockPackets)
		{
			EndBlock(static_cast<size_t>(AffordableRows()), send);
		}
	}

	// One packet later, so that a short burst of loss does not take both. SRTP's replay protection drops the copy if the
	// original has arrived. The copy is encrypted with the same key stream, so not one byte of it may differ.
	void Parity::RepeatPrevious(const RTP::Packet* packet, const Send& send)
	{
		this->block.resize(1);

		auto& previous = this->block.front();

		if (!previous.empty())
		{
			const std::unique_ptr<RTP::Packet> copy{ RTP::Packet::Parse(previous.data(), previous.size()) };

			if (copy)
			{
				send(copy.get());
			}
		}

		previous.assign(packet->GetBuffer(), packet->GetBuffer() + packet->GetLength());
	}

	void Parity::Add(const RTP::Packet* packet)
	{
		auto& copy = this->block.emplace_back(packet->GetBuffer(), packet->GetBuffer() + packet->GetLength());
		uint8_t length{ 0 };

		// libwebrtc zeroes the negotiated extensions that change on the way. Viewers are offered only this one of them.
		if (const uint8_t* wideSeq = packet->GetExtensionValue(WideSeqId, length))
		{
			std::fill_n(copy.begin() + (wideSeq - packet->GetBuffer()), length, 0);
		}

		this->creditBytes += static_cast<double>(copy.size() * this->percent) / 100;
	}

	double Parity::AffordableRows() const
	{
		size_t longest{ 0 };

		for (const auto& packet : this->block)
		{
			longest = std::max(longest, packet.size());
		}

		return std::max(0.0, this->creditBytes) / static_cast<double>(longest + RowOverheadBytes);
	}

	void Parity::EndBlock(size_t rows, const Send& send)
	{
		static thread_local std::array<std::vector<unsigned>, MaxRows + 1> setsByRows;

		rows = std::min({ rows, MaxRows, this->block.size() });

		auto& sets = setsByRows[rows];

		if (sets.empty())
		{
			sets = makeRowSets(rows);
		}

		for (size_t row{ 0 }; row < rows; ++row)
		{
			std::vector<const Bytes*> covered;

			for (size_t index{ 0 }; index < this->block.size(); ++index)
			{
				if (((sets[index % sets.size()] >> row) & 1u) != 0)
				{
					covered.push_back(&this->block[index]);
				}
			}

			// Never empty: the first sets reach every row, and there are no more rows than packets.
			SendRow(covered, send);
		}

		this->block.clear();
	}

	void Parity::SendRow(const std::vector<const Bytes*>& covered, const Send& send)
	{
		const uint16_t base = seqOfBytes(*covered.front());
		const uint32_t ssrc = Utils::Byte::Get4Bytes(covered.front()->data(), 8);
		uint16_t lengths{ 0 };
		uint64_t mask{ uint64_t{ 1 } << (MaskBits - FirstMaskBits) };
		Bytes row;

		for (const auto* packet : covered)
		{
			row.resize(std::max(row.size(), packet->size() + RowOverheadBytes));

			uint8_t* header       = row.data() + RowRtpHeaderBytes;
			uint8_t* body         = header + FecHeaderBytes;
			const uint16_t offset = seqOfBytes(*packet) - base;

			// Flags, payload type and timestamp have the same places in both headers.
			std::transform(packet->begin(), packet->begin() + 8, header, header, std::bit_xor<>());
			std::transform(packet->begin() + FixedHeaderBytes, packet->end(), body, body, std::bit_xor<>());
			lengths ^= packet->size() - FixedHeaderBytes;
			mask |= uint64_t{ 1 } << (MaskBits - offset - (offset < FirstMaskBits ? 0 : 1));
		}

		uint8_t* header = row.data() + RowRtpHeaderBytes;

		// In place of the RTP version: no retransmission, and a flexible mask.
		header[0] &= 0x3F;
		Utils::Byte::Set2Bytes(header, 2, lengths);
		// The number of protected streams.
		header[8] = 1;
		Utils::Byte::Set4Bytes(header, 12, ssrc);
		Utils::Byte::Set8Bytes(header, 16, (uint64_t{ base } << 48) | mask);

		// Version 2, and one word of one-byte extensions (RFC 8285) with a value of two bytes.
		row[0] = 0x90;
		row[1] = ParityPayloadType;
		Utils::Byte::Set2Bytes(row.data(), 2, ++this->seq);
		std::copy_n(covered.back()->begin() + 4, 4, row.begin() + 4);
		Utils::Byte::Set4Bytes(row.data(), 8, ssrc + ParitySsrcOffset);
		Utils::Byte::Set4Bytes(row.data(), 12, 0xBEDE0001);
		row[16] = (WideSeqId << 4) | 1;

		const std::unique_ptr<RTP::Packet> packet{ RTP::Packet::Parse(row.data(), row.size()) };

		this->creditBytes -= static_cast<double>(row.size());
		send(packet.get());
	}
} // namespace RTC
