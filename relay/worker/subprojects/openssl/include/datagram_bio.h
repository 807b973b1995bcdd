// SPDX-License-Identifier: Apache-2.0
// A BIO in memory from which each read returns what one write has put in. OpenSSL writes a DTLS flight in pieces that
// fit the MTU, and a plain memory BIO would join them again. OpenSSL 3.0 has no BIO_s_dgram_mem() for this.
#pragma once

#include <openssl/bio.h>
#include <sys/time.h>

#include <algorithm>
#include <deque>
#include <string>

namespace nestri
{
	namespace datagram_bio
	{
		using Queue = std::deque<std::string>;

		inline Queue& QueueOf(BIO* bio)
		{
			return *static_cast<Queue*>(BIO_get_data(bio));
		}

		inline int Create(BIO* bio)
		{
			BIO_set_data(bio, new Queue());
			BIO_set_init(bio, 1);

			return 1;
		}

		inline int Destroy(BIO* bio)
		{
			delete &QueueOf(bio);

			return 1;
		}

		inline int Write(BIO* bio, const char* data, int length)
		{
			// Reading an empty datagram would look like the end of the connection.
			if (length > 0)
			{
				QueueOf(bio).emplace_back(data, length);
			}

			return length;
		}

		// Like a socket, it drops the part of a datagram that does not fit.
		inline int Read(BIO* bio, char* buffer, int capacity)
		{
			auto& queue = QueueOf(bio);

			BIO_clear_retry_flags(bio);

			if (queue.empty())
			{
				BIO_set_retry_read(bio);

				return -1;
			}

			const auto length = static_cast<int>(queue.front().copy(buffer, std::max(capacity, 0)));

			queue.pop_front();

			return length;
		}

		// OpenSSL subtracts pending bytes and the overhead from the room in its next datagram, so both must be 0.
		inline long Control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/)
		{
			return command == BIO_CTRL_FLUSH ? 1 : 0;
		}
	} // namespace datagram_bio

	// For BIO_new().
	inline const BIO_METHOD* DatagramBio()
	{
#if OPENSSL_VERSION_PREREQ(4, 1)
		return BIO_s_dgram_mem();
#else
		static const BIO_METHOD* const method = []
		{
			BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "datagram queue");

			BIO_meth_set_create(made, datagram_bio::Create);
			BIO_meth_set_destroy(made, datagram_bio::Destroy);
			BIO_meth_set_write(made, datagram_bio::Write);
			BIO_meth_set_read(made, datagram_bio::Read);
			BIO_meth_set_ctrl(made, datagram_bio::Control);

			return made;
		}();

		return method;
#endif
	}
} // namespace nestri
