// SPDX-License-Identifier: Apache-2.0
// What a transport keeps about its viewer's line beside the LinkMeter: the padding of a probe, and which link reports
// are worth waking the relay for. ViewerLine.cpp also has the methods that patch 10 adds to Transport and Router.
#ifndef NESTRI_VIEWER_LINE_HPP
#define NESTRI_VIEWER_LINE_HPP

#include "common.hpp"
#include "handles/TimerHandleInterface.hpp"
#include "link_meter.h"
#include <memory>

namespace RTC
{
	class ViewerLine
	{
	public:
		// False for most reports of a line that carries the first rendition without a queue or heavy loss. Each report costs
		// the relay as much CPU as dozens of packets.
		bool IsNews(const nestri::LinkReport& report, int64_t nowUs);

	public:
		bool takesSecondRendition{ false };
		// Exists while the line is padded.
		std::unique_ptr<TimerHandleInterface> paddingTimer;
		int64_t paddedBitrate{ 0 };
		int64_t paddedAtUs{ 0 };
		// What LinkMeter::sentBytes() would be at the padded bitrate.
		int64_t dueBytes{ 0 };

	private:
		std::optional<int64_t> emptyDelayUs;
		int64_t checkedAtUs{ 0 };
		int64_t troubledUntilUs{ 0 };
		int64_t nextReportAtUs{ 0 };
	};
} // namespace RTC

#endif
