// SPDX-License-Identifier: Apache-2.0
#include "clean_frame.h"

#include "native/rtp/h264_payloads.h"
#include "native/rtp/leb128.h"

#include <algorithm>

namespace nestri {
namespace {

struct NalSyntax {
  int (*unitType)(Bytes unit);
  int spsType;
  int fillerType;
  decltype(&withH264Hints) withHints;
};
constexpr NalSyntax kH264Syntax{h264TypeOf, kH264SpsType, 12, withH264Hints};
constexpr NalSyntax kH265Syntax{[](Bytes unit) { return unit[0] >> 1 & 0x3F; }, 33, 38, withH265Hints};

std::vector<uint8_t> cleanNalUnits(Bytes frame, const NalSyntax& syntax, const ColourDescription& colours) {
  std::vector<uint8_t> cleaned;
  for (const Bytes unit : nalUnitsOf(frame)) {
    const int type = syntax.unitType(unit);
    if (type == syntax.fillerType)
      continue;
    const auto rewritten = type == syntax.spsType ? syntax.withHints(unit, colours) : std::nullopt;
    const Bytes kept = rewritten ? Bytes(*rewritten) : unit;
    cleaned.insert(cleaned.end(), {0, 0, 0, 1});
    cleaned.insert(cleaned.end(), kept.begin(), kept.end());
  }
  return cleaned;
}

/// AV1 5.3. An OBU without a valid size reaches to the frame's end.
std::vector<uint8_t> cleanObus(Bytes frame) {
  constexpr int kPaddingObu = 15;
  std::vector<uint8_t> cleaned;
  while (!frame.empty()) {
    const bool hasExtension = (frame[0] & 0x04) != 0;
    const bool hasSize = (frame[0] & 0x02) != 0;
    Bytes rest = frame.subspan(std::min<size_t>(frame.size(), hasExtension ? 2 : 1));
    const auto size = hasSize ? readLeb128(rest) : std::nullopt;
    rest = rest.subspan(std::min<size_t>(rest.size(), size.value_or(SIZE_MAX)));
    if ((frame[0] >> 3 & 0x0F) != kPaddingObu)
      cleaned.insert(cleaned.end(), frame.data(), rest.data());
    frame = rest;
  }
  return cleaned;
}

}  // namespace

std::vector<uint8_t> cleanFrame(Bytes frame, std::string_view codec, const ColourDescription& colours) {
  if (codec == "av1")
    return cleanObus(frame);
  return cleanNalUnits(frame, codec == "h264" ? kH264Syntax : kH265Syntax, colours);
}

bool isH265Idr(Bytes frame) {
  constexpr int kIdrWithLeading = 19;
  constexpr int kIdrWithoutLeading = 20;
  return std::ranges::any_of(nalUnitsOf(frame), [](Bytes unit) {
    const int type = kH265Syntax.unitType(unit);
    return type == kIdrWithLeading || type == kIdrWithoutLeading;
  });
}

}  // namespace nestri
