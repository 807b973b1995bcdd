# A space shooter, from the package kobodeluxe.
apiVersion: nestri.io/v1alpha1
kind: NestriGame
metadata: {name: kobo}
spec:
  title: Kobo Deluxe
  room:
    flavor: demo # on a cluster, its image has this game
    runner: {launchCommand: [kobodl]}
    display: {widthPixels: 960, heightPixels: 720}
    gpu: {mode: none}
    sandbox: {network: none}
    resources:
      requests: {cpu: 250m, memory: 512Mi}
      limits: {memory: 2Gi}
