# One room without a cluster. Run `npm run images`, then `docker compose -f examples/compose.yaml up` (or podman compose), and
# open http://localhost:8088/?room=demo&role=player. docs/docker.md explains what you can change.
# With NESTRI_AUTH=open, anyone who reaches port 8088 can play. Unless you set NESTRI_ADDRESS, that is only this machine.
name: nestri
services:
  relay:
    image: ${NESTRI_REGISTRY:-localhost/nestri}/relay:${NESTRI_VERSION:-0.1.0}
    environment:
      NESTRI_AUTH: open
      NESTRI_WORKERS: "1"
      # Where browsers reach the media port. The runner takes the way inside.
      WEBRTC_NAT_IPS: ${NESTRI_ADDRESS:-127.0.0.1}
    ports:
      - ${NESTRI_ADDRESS:-127.0.0.1}:8088:8088/tcp
      - ${NESTRI_ADDRESS:-127.0.0.1}:8089:8089/udp
      - ${NESTRI_ADDRESS:-127.0.0.1}:8089:8089/tcp
    read_only: true
    tmpfs: [/tmp, /var/lib/nestri]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
  runner:
    image: ${NESTRI_REGISTRY:-localhost/nestri}/runner-demo:${NESTRI_VERSION:-0.1.0}
    depends_on: [relay]
    environment:
      RELAY_URL: ws://relay:8088
      NESTRI_ROOM: demo
      NESTRI_AUTH: open
      RESOLUTION: 1280x720
      FRAMERATE: "60"
    read_only: true
    tmpfs: [/tmp, "/run/user/1000:mode=0777"]
    volumes: ["saves:/home/nestri"]
    shm_size: 256m
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    # The game has NESTRI_GRACE seconds to save and quit, 30 by default. The runner needs 5 more.
    stop_grace_period: 35s
    restart: unless-stopped
volumes:
  saves:
