// SPDX-License-Identifier: Apache-2.0
// Fuzzes what an app sends, at each layer: datagrams, control packets and decrypted messages. Also a room's rumble.
#include "native/fuzz/target.h"
#include "tests/rig.h"

namespace nestri::fuzz {

using gateway::MessageType;
enum Layer : uint8_t { datagram, packet, input, loss, rumble, layers };

void run(Bytes bytes) {
  gateway::Rig rig;
  rig.start();
  require(rig.lastEvent.contains("connected"));
  for (const auto& [kind, data] : split(bytes)) {
    const int layer = kind % layers;
    if (layer == datagram)
      rig.session.takeDatagram(rig.from, data, rig.nowUs);
    else if (layer == packet)
      rig.send(data);
    else if (layer == rumble)
      rig.session.input().takeRumble(data, rig.nowUs / 1000);
    else
      rig.send(rig.cipher.seal({layer == input ? MessageType::input : MessageType::loss, data}));
    rig.wait(kind);
  }
  for (const auto& number : rig.lastEvent["link"].numbers)
    require(number.second >= 0);
}

std::vector<Data> seeds() {
  const auto of = [](uint32_t kind, const Data& fields) { return Step{input, gateway::inputOf(kind, fields).body}; };
  Data reliable{0x80, 0, 0, 1, 1, 0, 0, 1, 0, 1, 3, 0xE8, 0x86, 1, 0, 1, 0, 28, 1, 0, 24, 0, 9};
  reliable.resize(18 + 28);
  return {join({{datagram, reliable}}), join({{loss, {0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 10, 0, 2, 0, 7, 0, 1}}}),
          join({of(3, {0, 'A', 0}), of(8, {1}), of(5, Data(10, 1)), of(0x17, {'a'})}),
          join({of(0x0c, {0, 0, 0, 0, 1, 0, 0, 0, 1, 1, 1, 1, 0, 0, 0, 0x80, 0, 0, 0, 0}),
                {rumble, {1, 0, 2, 3, 4, 5, 1, 0, 0, 0, 'm', 'e'}}})};
}

}  // namespace nestri::fuzz
