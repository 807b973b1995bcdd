# Syncs Nestri's objects from the folder nestri of your repository, and judges their health (docs/gitops.md).
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: nestri-games
  namespace: flux-system
spec:
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./nestri
  targetNamespace: nestri
  interval: 10m
  retryInterval: 1m
  prune: true
  wait: true
  healthCheckExprs:
    - apiVersion: nestri.io/v1alpha1
      kind: NestriRelay
      failed: status.?conditions.orValue([]).exists(c, c.type == 'Stalled' && c.status == 'True')
      current: status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    - apiVersion: nestri.io/v1alpha1
      kind: NestriRoom
      failed: status.?conditions.orValue([]).exists(c, c.type == 'Stalled' && c.status == 'True')
      current: status.?conditions.orValue([]).exists(c, c.type in ['Ready', 'Suspended'] && c.status == 'True')
    - apiVersion: nestri.io/v1alpha1
      kind: NestriGame
      failed: status.?conditions.orValue([]).exists(c, c.type == 'Stalled' && c.status == 'True')
      current: status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    - apiVersion: nestri.io/v1alpha1
      kind: NestriCollection
      failed: status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'False')
      current: status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
