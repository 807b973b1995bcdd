# Every field that 7869ea6 did not have, and placeholders in annotations.
apiVersion: nestri.io/v1alpha1
kind: NestriRelay
metadata:
  name: new-fields
spec:
  trustedProxies: [192.0.2.7, 10.42.0.0/16, 'fd00:42::/56']
  exposure:
    type: LoadBalancer
    annotations: {external-dns.alpha.kubernetes.io/hostname: '{pod}.example.org', example.org/ordinal: '{ordinal}'}
  pod:
    labels: {team: games}
    annotations: {example.org/note: edge}
    serviceAccountName: relays
