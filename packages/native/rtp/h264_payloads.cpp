// SPDX-License-Identifier: Apache-2.0
#include "h264_payloads.h"

#include <algorithm>
#include <cstring>
#include <vector>

namespace nestri {
namespace {

enum NalType : uint8_t { nalDelimiter = 9, nalAggregate = 24, nalFragment = 28 };
constexpr uint8_t kNalTypeBits = 0x1F;
constexpr uint8_t kNalPriorityBits = 0x60;

void fragmentNal(Bytes unit, size_t mostBytes, bool isLast, const OnPayload& onPayload) {
  uint8_t head[] = {static_cast<uint8_t>((unit[0] & kNalPriorityBits) | nalFragment),
                    static_cast<uint8_t>((unit[0] & kNalTypeBits) | 0x80)};
  Bytes rest = unit.subspan(1);
  const size_t room = mostBytes - sizeof(head);
  for (size_t left = (rest.size() + room - 1) / room; left > 0; --left) {
    const size_t size = (rest.size() + left - 1) / left;
    if (left == 1)
      head[1] |= 0x40;
    onPayload(head, rest.first(size), isLast && left == 1);
    head[1] &= kNalTypeBits;
    rest = rest.subspan(size);
  }
}

std::vector<uint8_t> aggregateNals(std::span<const Bytes> units) {
  std::vector<uint8_t> payload{nalAggregate};
  for (const Bytes unit : units) {
    payload[0] = std::max<uint8_t>(payload[0], (unit[0] & kNalPriorityBits) | nalAggregate);
    payload.push_back(static_cast<uint8_t>(unit.size() >> 8));
    payload.push_back(static_cast<uint8_t>(unit.size()));
    payload.insert(payload.end(), unit.begin(), unit.end());
  }
  return payload;
}

}  // namespace

std::vector<Bytes> nalUnitsOf(Bytes stream) {
  std::vector<Bytes> units;
  const uint8_t* const end = stream.data() + stream.size();
  const uint8_t* first = nullptr;
  const auto endUnit = [&](const uint8_t* at) {
    while (first != nullptr && at > first && at[-1] == 0)
      --at;
    if (first != nullptr && at > first)
      units.emplace_back(first, at);
  };
  for (const uint8_t* at = stream.data(); end - at > 2;) {
    const auto* one = static_cast<const uint8_t*>(std::memchr(at + 2, 1, static_cast<size_t>(end - at - 2)));
    if (one == nullptr)
      break;
    if (one[-1] == 0 && one[-2] == 0) {
      endUnit(one);
      first = one + 1;
    }
    at = one + 1;
  }
  endUnit(end);
  return units;
}

void cutH264(Bytes stream, size_t mostBytes, const OnPayload& onPayload) {
  std::vector<Bytes> units = nalUnitsOf(stream);
  // RTP has its marker for the end of a frame.
  std::erase_if(units, [](Bytes unit) { return (unit[0] & kNalTypeBits) == nalDelimiter; });
  for (std::span rest = units; !rest.empty();) {
    size_t count = 1;
    for (size_t size = 3 + rest[0].size(); count < rest.size() && (size += 2 + rest[count].size()) <= mostBytes;)
      ++count;
    const bool isLast = count == rest.size();
    if (count > 1) {
      onPayload({}, aggregateNals(rest.first(count)), isLast);
    } else if (rest[0].size() <= mostBytes) {
      onPayload({}, rest[0], isLast);
    } else {
      fragmentNal(rest[0], mostBytes, isLast, onPayload);
    }
    rest = rest.subspan(count);
  }
}

}  // namespace nestri
