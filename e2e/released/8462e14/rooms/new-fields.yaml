# Every field that eb24aa4 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: new-fields
spec:
  display: {widthPixels: 640, heightPixels: 400, pixelArt: true, aspectRatio: "4:3"}
  video: {maxSize: 1920x1080}
  gpu: {mode: none}
  session: {pauseWithoutPlayers: true}
  sandbox: {enforce: true, network: none}
  storage:
    library: {existingClaim: nas, mirrorMiB: 64}
