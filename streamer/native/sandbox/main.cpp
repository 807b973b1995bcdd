// SPDX-License-Identifier: Apache-2.0
// nestri-confine STAGE [OPTION ...] -- PROGRAM [ARGUMENT ...]: the system calls of a room's sandbox that neither Node
// nor bubblewrap 0.6 offers. local/src/sandbox decides what it is asked for.
#include "stages.h"

int main(int argc, char** argv) {
  using namespace nestri::sandbox;
  Words words(std::span(argv, static_cast<size_t>(argc)).subspan(1));
  if (words.take("mount"))
    mountStage(words);
  else if (words.take("isolate"))
    isolateStage(words);
  else if (words.take("enter"))
    enterStage(words);
  execute(words.command());
}
