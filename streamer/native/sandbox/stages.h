// SPDX-License-Identifier: Apache-2.0
// The three stages of a room's sandbox (docs/adr/0023-the-games-own-namespaces.md). Each reads its options and
// changes this process; main() then runs the rest of the command line.
#pragma once

#include "system.h"

namespace nestri::sandbox {

/// `mount`, before bubblewrap: assembles the host's folders in a new /tmp, from which bubblewrap binds them, and then
/// gives up all privileges. No symbolic link is followed in any path. TARGET is relative to that /tmp.
///   --as-nobody [--group GID ...]   for root: become the user nobody, to whom root's shared files appear to belong
///   --read-only SOURCE TARGET
///   --writable SOURCE TARGET
///   --own SOURCE TARGET             writable, and its files may be given to nobody
///   --layer LOWER UPPER WORK TARGET an overlay of paths in earlier targets. If the kernel refuses, TARGET is
///                                   LOWER, and `no-layer TARGET` is printed
///   --tmpfs BYTES TARGET            0 = the kernel's default size
///   --file TEXT TARGET
void mountStage(Words& words);

/// `isolate`, inside bubblewrap and before the runner: makes the game's user, mount and network namespaces, and leaves
/// them open in the descriptors below.
///   --landlock                      forbid the abstract sockets of the host; exit status 3 if the kernel cannot
///   --hide FOLDER                   the game sees it empty and read-only
///   --internet NFT RULES SLIRP4NETNS RESOLV_CONF
void isolateStage(Words& words);

/// `enter`, as a direct child of the runner: joins those namespaces and filters system calls. The program's
/// environment is that of the variables `NESTRI_INNER_*`, without the prefix.
///   --processes N                   of all programs that have entered, threads included
///   --host-network
void enterStage(Words& words);

/// Descriptors in the runner, where a game can neither read nor close them. Node closes those below 16 at exec.
constexpr int kUserNamespace = 12;
constexpr int kMountNamespace = 13;
constexpr int kNetworkNamespace = 14;
/// slirp4netns exits when this one is closed.
constexpr int kLifeline = 15;

}  // namespace nestri::sandbox
