# Every field that 80b9206 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRelay
metadata:
  name: new-fields
spec:
  exposure:
    type: NodePort
    ipFamilyPolicy: PreferDualStack
    page: {type: NodePort, nodePort: 30443, annotations: {team: games}}
