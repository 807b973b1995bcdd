# Every field that 7869ea6 did not have, and YAML that its `npm start` refused: yes, a merge key, a field without a value.
apiVersion: nestri.io/v1alpha1
kind: NestriRoom
metadata:
  name: new-fields
  labels: &labels {team: games}
spec:
  flavor: demo
  display:
  video: {codec: av1}
  audio: {microphone: yes}
  gpu: {mode: none}
  input: {keyboardLayout: de(nodeadkeys), clipboard: false}
  storage:
    home: {name: ada, size: 100Gi, storageClassName: fast}
  pod:
    labels: {<<: *labels, tier: play}
    annotations: {example.org/note: Sundays}
    serviceAccountName: games
