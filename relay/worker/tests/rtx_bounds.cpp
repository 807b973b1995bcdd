// SPDX-License-Identifier: Apache-2.0
// Encodes a packet for retransmission in a buffer that just fits it, and prints the four bytes after that buffer.
#include "RTC/RTP/Packet.hpp"
#include <cstdio>
#include <cstring>

int main()
{
	constexpr size_t PacketBytes{ 20 };
	constexpr size_t BufferBytes{ PacketBytes + 2 };
	constexpr uint8_t RtpVersion{ 0x80 };
	alignas(4) uint8_t bytes[BufferBytes + 4]{ RtpVersion };

	std::memcpy(bytes + BufferBytes, "safe", 4);
	RTC::RTP::Packet::Parse(bytes, PacketBytes, BufferBytes)->RtxEncode(/*payloadType*/ 97, /*ssrc*/ 1, /*seq*/ 1);
	std::fwrite(bytes + BufferBytes, 1, 4, stdout);
}
