# A real game on this machine: npm start
# Freedoom in chocolate-doom, full screen, with sound, encoded on the CPU. docs/configuration.md lists all fields and their
# defaults. The same file works on a cluster.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: demo
spec:
  flavor: demo
  display:
    widthPixels: 1280
    heightPixels: 720
    framerate: 60
  video:
    codec: h264
    bitrateKbps: 6000
    maxBitrateKbps: 8000
  audio:
    captureMethod: pulseaudio
  gpu:
    mode: none
  sandbox:
    network: none
