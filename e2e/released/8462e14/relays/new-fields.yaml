# Every field that eb24aa4 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRelay
metadata:
  name: new-fields
spec:
  portal: {homeStorageClassName: retained}
  exposure:
    type: NodePort
    page: {type: LoadBalancer, externalTrafficPolicy: Local}
---
apiVersion: nestri.io/v1alpha1
kind: NestriCollection
metadata:
  name: every-field
spec:
  existingClaim: nas
  path: ROMs
  coresPath: cores
  scanIntervalSeconds: 60
  groups: [family]
  home: {size: 2Gi, storageClassName: retained}
  room: {session: {seats: 2}}
  overrides:
    - {path: ROMs/psx/adults, groups: [adults]}
    - {path: ROMs/gb/Prototype.gb, hidden: true}
    - {path: ROMs/gb/Tennis (World).gb, title: Tennis}
