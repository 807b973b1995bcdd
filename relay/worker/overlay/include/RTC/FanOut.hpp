// SPDX-License-Identifier: Apache-2.0
// Holds a producer's packets until the loop has handled what it has just read, and then gives all of them to one
// consumer after the other. Packet by packet, the keys, counters and buffers of many consumers push each other out of the
// processor's cache, and the first consumer gets a frame no earlier than the last one.
#ifndef NESTRI_FAN_OUT_HPP
#define NESTRI_FAN_OUT_HPP

#include "common.hpp"
#include "RTC/Consumer.hpp"
#include "RTC/Producer.hpp"
#include "RTC/RTP/PacketUtils.hpp"
#include <ankerl/unordered_dense.h>
#include <uv.h>
#include <vector>

namespace RTC
{
	class FanOut
	{
	public:
		using Consumers = ankerl::unordered_dense::map<Producer*, ankerl::unordered_dense::set<Consumer*>>;

	public:
		// `consumers` is the router's, and must outlive this.
		explicit FanOut(const Consumers& consumers);
		FanOut(const FanOut&)            = delete;
		FanOut& operator=(const FanOut&) = delete;
		~FanOut();

	public:
		// Takes a copy of the packet and gives it to the consumers soon. False when the caller must do that: they are few.
		bool Hold(Producer* producer, RTP::Packet* packet);
		// Drops what is held of a producer that is being closed.
		void Forget(const Producer* producer);

	private:
		struct Held
		{
			// Each consumer rewrites this one while it sends it.
			std::shared_ptr<RTP::Packet> working;
			// Filled by the first consumer that keeps it for retransmissions.
			std::shared_ptr<RTP::Packet> kept;
		};

	private:
		void Flush();
		void Clear();

	private:
		const Consumers& consumers;
		// Runs only while something is held.
		uv_check_t* checkHandle{ nullptr };
		// Of all packets that are held.
		Producer* producer{ nullptr };
		std::vector<Held> packets;
	};
} // namespace RTC

#endif
