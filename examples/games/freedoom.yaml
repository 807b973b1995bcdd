# A first-person shooter. The flavor demo starts it, from the packages chocolate-doom and freedoom.
apiVersion: nestri.io/v1alpha1
kind: NestriGame
metadata: {name: freedoom}
spec:
  title: Freedoom
  room:
    flavor: demo # on a cluster, its image has this game
    gpu: {mode: none}
    sandbox: {network: none}
    resources:
      requests: {cpu: 250m, memory: 512Mi}
      limits: {memory: 2Gi}
