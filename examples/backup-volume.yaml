# A share of a NAS for scheduled backups (docs/cluster-backups.md): kubectl apply -n nestri -f examples/backup-volume.yaml
# User 1000 must be able to write to it. It must not lie in the share with your games, because backups hold private keys.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: nestri-backups
spec:
  nfs: {server: nas.example.org, path: /volume1/nestri-backups} # EDIT: your share
  # NFS ignores the size.
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  # The files outlive a deleted claim or namespace.
  persistentVolumeReclaimPolicy: Retain
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
spec:
  volumeName: nestri-backups
  storageClassName: ""
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 1Gi}}
