#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Stands in for Steam's sandbox, which cannot be installed without Valve's servers. It calls bubblewrap as pressure-vessel
# does: a new root and /run, the host's devices, processes and network, and the folders that its two variables name. It
# shares neither /tmp nor the home, so that it also finds what is missing when a test keeps the room's folders there.
set -ef
set -- --setenv LD_PRELOAD "$LD_PRELOAD" "$@"
IFS=:
for folder in $PRESSURE_VESSEL_FILESYSTEMS_RW; do set -- --bind "$folder" "$folder" "$@"; done
for folder in $PRESSURE_VESSEL_FILESYSTEMS_RO; do set -- --ro-bind "$folder" "$folder" "$@"; done
for folder in /lib /lib32 /lib64 /bin; do
  if [ -L $folder ]; then set -- --symlink "$(readlink $folder)" $folder "$@"; fi
done
exec env -u LD_PRELOAD bwrap --unshare-user --new-session --ro-bind /usr /usr --ro-bind /etc /etc --dev-bind /dev /dev \
  --proc /proc --ro-bind /sys /sys --tmpfs /run --tmpfs /tmp --dir "/run/user/$(id -u)" "$@"
