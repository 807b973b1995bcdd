# SPDX-License-Identifier: Apache-2.0
# Runs a program as the user 1000 of another system, who gets $HOME. Start it as root in a new mount namespace.
# Arguments: that system's folder or disk, the clone, and the command. The kernel refuses sandboxes in a chroot.
set -e
system=$1 clone=$2
shift 2
worker=$(realpath "${MEDIASOUP_WORKER_BIN:-$clone/node_modules/mediasoup/worker/out/Release/mediasoup-worker}")
chown -R 1000:1000 "$HOME"
mount --make-rprivate /
mount -t tmpfs -o mode=755 none /mnt
mkdir /mnt/system /mnt/root
if [ -f "$system" ]; then mount -o loop,ro "$system" /mnt/system; else mount -o bind,ro "$system" /mnt/system; fi
mount -t tmpfs -o mode=755 none /mnt/root
cd /mnt/root
for path in /mnt/system/*; do if [ -L "$path" ]; then cp -P "$path" .; fi; done
mkdir -m 1777 tmp
mkdir usr etc var run dev proc sys old
mkdir -p ".$HOME" ".$clone"
for name in usr etc var; do mount --bind "/mnt/system/$name" "$name"; done
mount -t tmpfs -o mode=1777 none var/tmp
for path in /dev /proc /sys "$HOME" "$clone"; do mount --rbind "$path" ".$path"; done
cp "$worker" run/mediasoup-worker
pivot_root . old
umount --lazy /old
cd "$clone"
exec setpriv --reuid 1000 --regid 1000 --clear-groups env -u NODE_COMPILE_CACHE -u TMPDIR -u XDG_CACHE_HOME \
  PATH=/usr/bin:/bin MEDIASOUP_WORKER_BIN=/run/mediasoup-worker "$@"
