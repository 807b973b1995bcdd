# A Windows program in Wine. WineMine comes with it: kubectl apply -n nestri -f examples/windows-program.yaml
# For your own game, name its file: [wine, /home/nestri/games/game.exe].
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: minesweeper
spec:
  flavor: custom
  runner:
    launchCommand: [wine, winemine]
  gpu:
    mode: none
