# Paddle, ball and bricks, from the package lbreakouthd.
apiVersion: nestri.io/v1alpha1
kind: NestriGame
metadata: {name: lbreakout}
spec:
  title: LBreakoutHD
  room:
    flavor: demo # on a cluster, its image has this game
    runner:
      launchCommand: [lbreakouthd]
      env: [{name: SDL_RENDER_DRIVER, value: software}] # it asks for OpenGL, which the demo image does not have
    gpu: {mode: none}
    resources:
      requests: {cpu: 250m, memory: 512Mi}
      limits: {memory: 2Gi}
