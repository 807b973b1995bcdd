# Every field that b27c432 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: new-fields
spec:
  flavor: retroarch
  runner: {workingDirectory: /usr/share, onExit: end, allowSandbox: true, acceptSteamLicense: true}
  display: {refreshRateHz: 120, followPlayer: true}
  video: {h264Profile: high, adaptiveResolution: false}
  audio: {channels: 6}
  gpu: {mode: none}
  input: {gamepads: 2}
  session: {spectatorTimeoutSeconds: 600}
  storage:
    folders: [{path: /usr/share}, {path: ~/Games/kart, readOnly: false}]
