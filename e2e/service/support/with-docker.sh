#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# As root: runs a program of Node beside a Docker engine, in network, mount and PID namespaces of their own. At its end,
# and at SIGTERM, everything is removed except CACHE/docker/data, which has the engine's images and build cache.
#   with-docker.sh CACHE NODE ARGUMENT...
set -eu
cache=$1 node=$2
shift 2
here=$(dirname "$0") folder=$cache/docker run=$cache/docker/run cgroup=nestri-test-docker
# Debian 13's programs need its libraries, so engine and client see its /usr on top of the machine's.
overlay="mount -t overlay -o 'ro,lowerdir=$run/tree/usr:/usr' none /usr"

# Tries a command for a minute.
wait_for() {
  for _ in $(seq 300); do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.2
  done
  "$@" >&2
}

clean() {
  # The kernel refuses until the last process of a container is gone.
  wait_for find /sys/fs/cgroup -depth -type d \( -name $cgroup -o -path "*/$cgroup/*" \) -delete
  rm -rf "$run"
}

finish() {
  # The death of a parent with threads sends SIGTERM several times.
  trap '' TERM INT HUP PIPE EXIT
  kill -KILL $children 2>/dev/null || true
  clean
}

prepare() {
  mkdir -p "$run/bin" "$run/tmp" "$run/archives" "$run/contexts"
  TMPDIR=$run/tmp setpriv --pdeathsig KILL "$node" "$here/unpack-docker.mjs" "$run/tree"
  cat >"$run/bin/docker" <<END
#!/bin/sh
exec unshare --mount sh -ec "$overlay"'; exec /usr/bin/docker "\$@"' docker "\$@"
END
  chmod +x "$run/bin/docker"
  # The address of slirp4netns's resolver.
  echo nameserver 10.0.2.3 >"$run/resolv.conf"
}

has_own_network() { [ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/$$/ns/net)" ]; }
has_uplink() { ip route show default | grep uplink; }

outside() {
  mkdir -p "$folder"
  exec 9>"$folder/lock"
  flock --nonblock 9 || { echo "another test uses the Docker engine in $folder" >&2; exit 1; }
  # This script itself may have been killed last time.
  clean
  children=
  trap finish EXIT
  trap 'finish; exit 1' TERM INT HUP PIPE
  prepare
  NESTRI_TEST_DOCKER=$run setpriv --pdeathsig KILL unshare --net --mount --pid --fork --mount-proc --kill-child \
    "$run/tree/usr/bin/tini-static" -- "$0" "$cache" "$node" "$@" &
  namespaces=$! children=$!
  wait_for has_own_network $namespaces
  # It leads to the package mirror through ordinary sockets, so the machine gets no route and no firewall rule.
  setpriv --pdeathsig KILL slirp4netns --configure --disable-host-loopback $namespaces uplink >"$run/uplink.log" 2>&1 &
  children="$children $!"
  wait $namespaces
}

start_engine() {
  # containerd creates /opt/containerd. With the variable `container`, dockerd loads no AppArmor profile into the kernel.
  container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin unshare --mount sh -ec "$overlay"'
    mount -t tmpfs none /run
    mkdir /run/upper /run/work
    mount -t overlay -o lowerdir=/opt,upperdir=/run/upper,workdir=/run/work none /opt
    echo {} >/run/daemon.json
    # Once loaded, br_netfilter would pass the bridges of the machine through its firewall.
    mkdir /run/bin; ln -s /bin/true /run/bin/modprobe; PATH=/run/bin:$PATH
    exec dockerd --config-file /run/daemon.json "$@"' dockerd \
    --host "$DOCKER_HOST" --data-root "$folder/data" --dns 10.0.2.3 \
    --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent $cgroup >build/log/dockerd.log 2>&1 &
  engine=$!
  wait_for docker info || { tail build/log/dockerd.log >&2; exit 1; }
}

inside() {
  export PATH="$run/bin:$PATH:/usr/sbin:/sbin" TMPDIR="$run/tmp" DOCKER_HOST="unix://$run/docker.sock" DOCKER_CONFIG="$run"
  unset DOCKER_CONTEXT DOCKER_TLS_VERIFY
  cd "$here/../../.."
  ip link set lo up
  wait_for has_uplink || { cat "$run/uplink.log" >&2; exit 1; }
  mount --bind "$run/resolv.conf" /etc/resolv.conf
  # With the archives of other tests, Docker would build nothing. Its own would push theirs out of the cache.
  mkdir -p "$cache/images" build/images build/log
  mount --bind "$run/archives" "$cache/images"
  mount --bind "$run/contexts" build/images
  start_engine
  trap 'kill $engine; wait' EXIT
  "$node" "$@"
}

if [ -z "${NESTRI_TEST_DOCKER-}" ]; then outside "$@"; else inside "$@"; fi
