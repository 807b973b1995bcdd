// SPDX-License-Identifier: Apache-2.0

#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "json.h"
#include "native/input/input_decoder.h"

using namespace nestri;
using test::fromHex;
using test::Json;

namespace {

Json golden() {
  const std::string here = __FILE__;
  return test::readJson(here.substr(0, here.find_last_of('/') + 1) +
                        "../../../../packages/protocol/src/golden/input.json");
}

void checkMessage(const InputMessage& message, const Json& expected) {
  static const std::map<std::string, InputType> types{
      {"key", InputType::key},           {"button", InputType::button},     {"wheel", InputType::wheel},
      {"held", InputType::held},         {"release", InputType::release},   {"text", InputType::text},
      {"relative", InputType::relative}, {"absolute", InputType::absolute}, {"locks", InputType::locks},
      {"phase", InputType::phase},       {"pad", InputType::gamepad},       {"unplug", InputType::unplug},
      {"total", InputType::total},       {"voice", InputType::voice},       {"clipboard", InputType::clipboard},
      {"screen", InputType::screen},     {"clock", InputType::clock}};
  CHECK(message.type == types.at(expected["type"].text));
  CHECK(message.seq == static_cast<uint32_t>(expected["seq"].number));
  if (expected["code"].kind == Json::Kind::number) {
    CHECK(message.code == expected["code"].number);
    CHECK(message.pressed == expected["pressed"].boolean);
  }
  for (const char* name : {"x", "dx", "widthPx"}) {
    if (expected[name].kind == Json::Kind::number)
      CHECK(message.x == expected[name].number);
  }
  for (const char* name : {"y", "dy", "heightPx"}) {
    if (expected[name].kind == Json::Kind::number)
      CHECK(message.y == expected[name].number);
  }
  if (expected["refreshNs"].kind == Json::Kind::number) {
    CHECK(message.refreshNs == expected["refreshNs"].number);
    CHECK(message.laterUs == expected["laterUs"].number);
  }
  if (expected["caps"].kind == Json::Kind::boolean) {
    CHECK(message.capsLock == expected["caps"].boolean);
    CHECK(message.numLock == expected["num"].boolean);
  }
  if (expected["pad"].kind == Json::Kind::number)
    CHECK(message.gamepadIndex == expected["pad"].number);
  if (message.type == InputType::gamepad) {
    const auto buttons = static_cast<uint32_t>(expected["buttons"].number);
    CHECK(message.gamepad.buttons == (buttons & 0x7FF));
    CHECK(message.gamepad.axes[6] == static_cast<int>(buttons >> 14 & 1) - static_cast<int>(buttons >> 13 & 1));
    CHECK(message.gamepad.axes[7] == static_cast<int>(buttons >> 12 & 1) - static_cast<int>(buttons >> 11 & 1));
    const auto& sticks = expected["sticks"].list;
    const auto& triggers = expected["triggers"].list;
    const std::vector<double> axes{sticks[0].number, sticks[1].number, triggers[0].number,
                                   sticks[2].number, sticks[3].number, triggers[1].number};
    for (size_t i = 0; i < axes.size(); ++i)
      CHECK(message.gamepad.axes[i] == axes[i]);
  }
  if (expected["laterUs"].kind == Json::Kind::number)
    CHECK(message.laterUs == expected["laterUs"].number);
  if (expected["text"].kind == Json::Kind::text)
    CHECK(std::string(message.text) == expected["text"].text);
  if (expected["more"].kind == Json::Kind::boolean)
    CHECK(message.isPart == expected["more"].boolean);
  if (message.type == InputType::voice) {
    const auto& packet = expected["packet"].list;
    REQUIRE(message.text.size() == packet.size());
    for (size_t i = 0; i < packet.size(); ++i)
      CHECK(static_cast<uint8_t>(message.text[i]) == packet[i].number);
  }
  const auto& codes = expected["codes"].list;
  CHECK(message.heldCount == codes.size());
  for (size_t i = 0; i < codes.size(); ++i)
    CHECK(message.heldCodes[i] == codes[i].number);
}

}  // namespace

TEST_CASE("every golden message is decoded as the TypeScript decoder does it") {
  const Json vectors = golden();
  REQUIRE_MESSAGE(vectors["valid"].list.size() > 10, "packages/protocol/src/golden/input.json cannot be read");
  for (const auto& vector : vectors["valid"].list) {
    CAPTURE(vector["name"].text);
    const auto bytes = fromHex(vector["hex"].text);
    const auto message = decodeInput(bytes);
    REQUIRE(message.has_value());
    checkMessage(*message, vector["message"]);
  }
}

TEST_CASE("every malformed golden message is refused") {
  const Json vectors = golden();
  REQUIRE(vectors["malformed"].list.size() > 10);
  for (const auto& vector : vectors["malformed"].list) {
    CAPTURE(vector["name"].text);
    CHECK_FALSE(decodeInput(fromHex(vector["hex"].text)).has_value());
  }
}

TEST_CASE("no mutation of a golden message reads beyond its bytes") {  // the sanitizers look
  const Json vectors = golden();
  std::mt19937 random(1);
  size_t accepted = 0;
  for (int round = 0; round < 400; ++round) {
    for (const auto& vector : vectors["valid"].list) {
      auto bytes = fromHex(vector["hex"].text);
      if (random() % 3 == 0)
        bytes.resize(random() % (bytes.size() + 8));
      for (auto i = random() % 4; i > 0 && !bytes.empty(); --i)
        bytes[random() % bytes.size()] = random() & 0xFF;
      bytes.shrink_to_fit();
      const auto message = decodeInput(bytes);
      if (!message)
        continue;
      ++accepted;
      CHECK(message->heldCount <= kMaxHeldCodes);
      CHECK(message->text.size() <= kMaxTextBytes);
    }
  }
  CHECK(accepted > 0);
}
