// SPDX-License-Identifier: Apache-2.0
// Gathers the datagrams that a socket sends to one destination while the loop handles what it has just read, and hands
// them to the kernel as one message that it cuts up again (UDP_SEGMENT, udp(7)). A frame of 17 packets for 50 viewers
// takes 50 system calls instead of 850. Order per destination is kept; no datagram waits longer than 4 ms.
#ifndef NESTRI_UDP_BATCH_HPP
#define NESTRI_UDP_BATCH_HPP

#include "common.hpp"
#include <uv.h>
#include <vector>

class UdpBatch
{
public:
	// Sends one datagram by itself, queued where the kernel cannot take it at once.
	using SendOne = std::function<void(const uint8_t* data, size_t len, const struct sockaddr* addr)>;

public:
	// Sends everything that waits at any socket of this thread.
	static void FlushAll();

public:
	// `uvHandle` must outlive this. `sentBytes` grows by what this sends by itself, not by what `sendOne` sends.
	UdpBatch(uv_udp_t* uvHandle, SendOne sendOne, size_t& sentBytes);
	UdpBatch(const UdpBatch&)            = delete;
	UdpBatch& operator=(const UdpBatch&) = delete;
	~UdpBatch();

public:
	// Takes a copy of the datagram and sends it soon. False when the caller must send it: segmentation is off, or the
	// datagram is larger than a segment may be.
	bool Add(const uint8_t* data, size_t len, const struct sockaddr* addr);
	// Sends everything that waits.
	void Flush();
	// Sends everything that waits, and frees the loop's handles. Nothing may be added afterwards.
	void Close();

private:
	// What waits for one destination: segments of `segmentLen` bytes, the last of which may be shorter.
	struct Pending
	{
		struct sockaddr_storage addr{};
		std::vector<uint8_t> data;
		size_t segmentLen{ 0 };
		size_t segments{ 0 };
	};

private:
	void StartHandles();
	Pending& FindPending(const struct sockaddr* addr);
	void Send(Pending& pending);
	bool SendSegmented(const Pending& pending);
	void SendOneByOne(const Pending& pending);

private:
	uv_udp_t* uvHandle{ nullptr };
	SendOne sendOne;
	size_t& sentBytes;
	// Flush after the loop has read, and before it waits again.
	uv_check_t* checkHandle{ nullptr };
	uv_prepare_t* prepareHandle{ nullptr };
	// The first `pendingCount` hold something to send; the others keep their memory for later.
	std::vector<Pending> pendings;
	size_t pendingCount{ 0 };
	// Where the last datagram went. A packet's fan-out visits the destinations in the same order as the one before.
	size_t lastIndex{ 0 };
	uint64_t oldestAtNs{ 0 };
	// Datagrams since the oldest one.
	size_t added{ 0 };
	size_t failuresInARow{ 0 };
	bool off{ false };
};

#endif
