# A tenant's usual limits, under which the NAS recipe must work.
apiVersion: v1
kind: LimitRange
metadata: {name: tenant}
spec:
  limits:
    - type: Container
      min: {cpu: 20m, memory: 64Mi}
      max: {cpu: "4", memory: 8Gi}
      default: {cpu: "2", memory: 1Gi}
      defaultRequest: {cpu: 100m, memory: 128Mi}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: tenant}
spec:
  hard: {requests.memory: 16Gi, limits.memory: 16Gi}
