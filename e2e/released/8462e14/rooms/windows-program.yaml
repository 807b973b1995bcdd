# A Windows program in Wine. WineMine comes with it: kubectl apply -n nestri -f examples/windows-program.yaml
# For your own game, set launchCommand to [wine, game.exe] and workingDirectory to the folder of that file.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: minesweeper
spec:
  flavor: custom
  runner:
    launchCommand: [wine, winemine]
  gpu:
    mode: auto
  sandbox:
    network: none
