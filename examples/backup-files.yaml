# A pod in which you can list, fetch and delete scheduled backups (docs/cluster-backups.md). It ends after six hours.
# Delete it when you are done: it may keep the next backup from mounting the claim on another node.
apiVersion: v1
kind: Pod
metadata:
  name: backup-files
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  tolerations:
    - {key: node.kubernetes.io/unschedulable, operator: Exists}
  # On OpenShift, remove runAsUser.
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: files
      image: docker.io/library/debian:13-slim
      command: [sleep, 6h]
      workingDir: /backups
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: 500m, memory: 128Mi}}
      volumeMounts:
        - {name: backups, mountPath: /backups}
  volumes:
    - {name: backups, persistentVolumeClaim: {claimName: backups}} # EDIT: your backup.existingClaim
