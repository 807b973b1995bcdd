# Every field that b27c432 did not have.
apiVersion: nestri.io/v1alpha1
kind: NestriRelay
metadata:
  name: new-fields
spec:
  portal: {maxSessions: 8}
