# SPDX-License-Identifier: Apache-2.0
# Runs a program as the user 1000 of another system, who gets $HOME. Start it as root in a new mount namespace.
# Arguments: that system's folder or disk, the clone, and the command. The kernel refuses sandboxes in a chroot.
set -e
system=$1 clone=$2
shift 2
worker=$(realpath "${MEDIASOUP_WORKER_BIN:-$clone/node_modules/mediasoup/worker/out/Release/mediasoup-worker}")
chown -R 1000:1000 "$HOME"
mount --make-rprivate /
# No clone or home lies there.
mount -t tmpfs -o mode=755 none /boot
mkdir /boot/system /boot/root
if [ -f "$system" ]; then mount -o loop,ro "$system" /boot/system; else mount -o bind,ro "$system" /boot/system; fi
mount -t tmpfs -o mode=755 none /boot/root
cd /boot/root
for path in /boot/system/*; do if [ -L "$path" ]; then cp -P "$path" .; fi; done
mkdir -p usr etc var/cache run dev proc sys old
mkdir -m 1777 tmp var/tmp
mkdir -p ".$HOME" ".$clone"
for name in usr etc var/cache; do mount --bind "/boot/system/$name" "$name"; done
for path in /dev /proc /sys "$HOME" "$clone"; do mount --rbind "$path" ".$path"; done
cp "$worker" run/mediasoup-worker
pivot_root . old
umount --lazy /old
cd "$clone"
exec setpriv --reuid 1000 --regid 1000 --clear-groups env -u NODE_COMPILE_CACHE -u TMPDIR -u XDG_CACHE_HOME \
  PATH=/usr/bin:/bin MEDIASOUP_WORKER_BIN=/run/mediasoup-worker "$@"
