# Beach volleyball for two, from the package blobby.
apiVersion: nestri.io/v1alpha1
kind: NestriGame
metadata: {name: blobby}
spec:
  title: Blobby Volley 2
  room:
    flavor: demo # on a cluster, its image has this game
    runner: {launchCommand: [blobby]}
    display: {widthPixels: 800, heightPixels: 600}
    session: {seats: 2}
    input: {gamepads: 2}
    gpu: {mode: none}
    sandbox: {network: none}
    resources:
      requests: {cpu: 250m, memory: 512Mi}
      limits: {memory: 2Gi}
