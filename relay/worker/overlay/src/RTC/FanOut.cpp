// SPDX-License-Identifier: Apache-2.0
#define MS_CLASS "RTC::FanOut"

#include "RTC/FanOut.hpp"
#include "DepLibUV.hpp"
#include "Logger.hpp"
#include "handles/UdpBatch.hpp"

namespace RTC
{
	/* Static. */

	// A player and a pipe to another worker get each packet at once, without a copy.
	static constexpr size_t MinFanOutConsumers{ 3 };

	/* Instance methods. */

	FanOut::FanOut(const Consumers& consumers) : consumers(consumers), checkHandle(new uv_check_t)
	{
		MS_TRACE();

		this->checkHandle->data = this;
		uv_check_init(DepLibUV::GetLoop(), this->checkHandle);
	}

	FanOut::~FanOut()
	{
		MS_TRACE();

		uv_close(
		  reinterpret_cast<uv_handle_t*>(this->checkHandle),
		  [](uv_handle_t* handle) { delete reinterpret_cast<uv_check_t*>(handle); });
	}

	bool FanOut::Hold(Producer* producer, RTP::Packet* packet)
	{
		MS_TRACE();

		// A packet must not overtake those that are held, even if consumers have left meanwhile.
		if (producer != this->producer)
		{
			if (this->consumers.at(producer).size() < MinFanOutConsumers)
			{
				return false;
			}

			Flush();
			this->producer = producer;
			uv_check_start(this->checkHandle, [](uv_check_t* handle) { static_cast<FanOut*>(handle->data)->Flush(); });
		}

		// The loop reads a limited number of datagrams from a socket in each turn, which bounds these.
		this->packets.push_back({ RTP::PacketUtils::ClonePacket(packet), nullptr });

		return true;
	}

	void FanOut::Forget(const Producer* producer)
	{
		MS_TRACE();

		if (producer == this->producer)
		{
			Clear();
		}
	}

	void FanOut::Flush()
	{
		MS_TRACE();

		if (!this->producer)
		{
			return;
		}

		for (auto* consumer : this->consumers.at(this->producer))
		{
			const auto& mid = consumer->GetRtpParameters().mid;

			for (auto& held : this->packets)
			{
				auto* packet = held.working.get();

				if (!mid.empty())
				{
					packet->UpdateMid(mid);
				}

				consumer->SendRtpPacket(packet, held.kept);
			}

			// While its datagrams are in the cache. The next consumer's take their place there.
			UdpBatch::FlushAll();
		}

		Clear();
	}

	void FanOut::Clear()
	{
		MS_TRACE();

		this->producer = nullptr;
		this->packets.clear();
		uv_check_stop(this->checkHandle);
	}
} // namespace RTC
