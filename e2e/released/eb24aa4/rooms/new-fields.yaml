# Every field that 80b9206 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: new-fields
spec:
  video: {secondRendition: false}
  audio: {frameMs: 5}
  gpu: {mode: none}
  sandbox: {network: internet}
  session: {seats: 2}
  input:
    gamepadMapping:
      - preset: wasd
        bindings: [{control: south, to: [ShiftLeft, MouseLeft]}, {control: guide, to: []}]
      - preset: none
