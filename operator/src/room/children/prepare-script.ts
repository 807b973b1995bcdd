// SPDX-License-Identifier: Apache-2.0
// The script of a runner pod's init container. The kubelet resolves subpaths only afterwards. It would create a missing
// one as root, even on the NAS, and refuse for good one that a game has replaced by a link.

import { EXIT_STATUS } from '@nestri/protocol'

/**
 * Comes first for a collection's PC game. The scanner refuses a link in place of its folder, but one may have been made
 * since the last scan, and the kubelet would mount whatever it leads to.
 */
export const REFUSE_LINKS: string = String.raw`
for path; do
  [ ! -e "$path" ] || [ "$(PATH=/usr/bin:/bin readlink -f -- "$path")" = "$path" ] ||
    { printf '%s on the games volume %s leads through a link, and a PC game must not (ERR_CONFIG)\n' "$path" "$CLAIM"; exit ${EXIT_STATUS.config}; }
done`

/**
 * Comes first for a game's image at IMAGE_ROOT, which CRI-O mounts noexec in a user namespace. The game still runs if its
 * mirror has copies of its programs and libraries. It copies every program, and of the rest at most COPY_KIB.
 */
export const REFUSE_NOEXEC: string = String.raw`
PATH=/usr/bin:/bin
case ,$(findmnt -no VFS-OPTIONS -T "$IMAGE_ROOT" 2>/dev/null), in *,noexec,*)
  if [ "$COPY_KIB" = 0 ] || { [ "$(du -sk --apparent-size "$FOLDER" | cut -f1)" -gt "$COPY_KIB" ] &&
    [ -n "$(find "$FOLDER" -type f '(' -name '*.so' -o -name '*.so.*' ')' -print -quit)" ]; }; then
    printf 'the node mounts the image %s with noexec, as CRI-O does in a user namespace, so the game cannot load its code. Switch off runners.userNamespaces and allowSandbox, or raise storage.library.mirrorMiB to the size of the game (ERR_CONFIG)\n' "$CLAIM"
    exit ${EXIT_STATUS.config}
  fi
esac`

/**
 * Its arguments are the paths that must exist on the volume CLAIM. With MIRROR, it makes that folder below VOLUME_HOME for
 * the game's FOLDER. The runner fills it.
 */
export const PREPARE_SCRIPT: string = String.raw`
PATH=/usr/bin:/bin
fail() { printf '%s (%s)\n' "$1" "$2"; exit ${EXIT_STATUS.config}; }
for path; do
  problem=$(LC_ALL=C stat -L -- "$path" 2>&1) ||
    fail "the games volume $CLAIM has no readable $path: $(printf %s "$problem" | sed 's/.*: //'). Check the path, and that the share is mounted" ERR_CONFIG
done
[ -n "$MIRROR" ] || exit 0
[ -d "$FOLDER" ] || fail "$FOLDER on the games volume $CLAIM is a file, not a folder" ERR_CONFIG
cd "$VOLUME_HOME" || exit
set -f
IFS=/
for name in $MIRROR; do
  if [ -L "./$name" ]; then rm "./$name" || exit; fi
  if [ -e "./$name" ] && [ ! -d "./$name" ]; then mv -T --backup=numbered "./$name" "./$name.old"; fi
  problem=$(LC_ALL=C mkdir -p "./$name" 2>&1) || case $problem in
    *space*|*quota*) fail "the home volume is full, so the game cannot save" ERR_HOME_FULL ;;
    *) fail "the home volume cannot keep saves of $FOLDER: $problem. Repair it, or set storage.library.mirrorMiB to 0" ERR_CONFIG ;;
  esac
  chmod u+rwx "./$name" 2>/dev/null
  cd "./$name" || exit
done
`
