#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs a command in this clone as if the system were another one, without a network. Clone, cache and system stay as they
# are, and so do the libraries: this shows what the set-up decides. Needs root.
#   other-system.sh ID VERSION apt|noapt COMMAND...      HIDE may name files that the system lacks
[ -n "${INSIDE:-}" ] || INSIDE=1 exec unshare --mount --net "$0" "$@"
set -eu
id=$1 version=$2 apt=$3
shift 3
clone=$(realpath "$(dirname "$0")/../..")
ip link set lo up
mount -t tmpfs tmpfs /mnt
for folder in "$clone" "${NESTRI_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/nestri}" /etc /usr; do
  layer=$(mktemp -d -p /mnt)
  mkdir "$layer/upper" "$layer/work"
  mount -t overlay overlay -o "lowerdir=$folder,upperdir=$layer/upper,workdir=$layer/work" "$folder"
done
rm /etc/os-release
printf 'PRETTY_NAME="%s %s"\nID=%s\nVERSION_ID=%s\n' "$id" "$version" "$id" "$version" >/etc/os-release
[ "$apt" = apt ] || rm -f /etc/debian_version /usr/bin/apt* /usr/bin/dpkg*
rm -f ${HIDE:-}
cd "$clone"
unset INSIDE HIDE
exec "$@"
