apiVersion: v1
kind: Pod
metadata:
  name: doom-runner
  namespace: play
  labels:
    app.kubernetes.io/managed-by: nestri-operator
    app.kubernetes.io/name: nestri-runner
    app.kubernetes.io/instance: doom
    nestri.io/room: doom
    nestri.io/network: internet
    nestri.io/gpu: "true"
    nestri.io/safe-to-evict: "false"
  annotations:
    nestri.io/epoch: "3"
    nestri.io/relay-url: ws://main-0.main-pods.play.svc:8088
    nestri.io/access: digest
    nestri.io/spec: 5e4eaccb02b18d78
    nestri.io/settings: a328be34
    nestri.io/gpu-trial: 6c73d162b8861936
    kubectl.kubernetes.io/default-container: runner
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    nestri.io/gpu-vendor: amd
    nestri.io/gpu-allocation: resourceClaim
    nestri.io/gpu-resource: gpu.amd.com
  ownerReferences:
    - apiVersion: nestri.io/v1alpha1
      kind: NestriRoom
      name: doom
      uid: room-uid
      controller: true
      blockOwnerDeletion: true
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 30
  automountServiceAccountToken: false
  enableServiceLinks: false
  nodeSelector: {}
  tolerations:
    - key: amd.com/gpu
      operator: Exists
      effect: NoSchedule
  affinity:
    podAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 50
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                nestri.io/gpu: "true"
              matchExpressions:
                - key: nestri.io/new-home
                  operator: DoesNotExist
            namespaceSelector: {}
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: runner
      image: localhost/nestri/runner-steam:0.1.0
      imagePullPolicy: IfNotPresent
      env:
        - name: HOME
          value: /home/nestri
        - name: NVIDIA_VISIBLE_DEVICES
          value: void
        - name: RELAY_URL
          value: ws://main-0.main-pods.play.svc:8088
        - name: NESTRI_RELAY_FALLBACK
          value: ws://main-pods.play.svc:8088
        - name: NESTRI_ROOM
          value: play.doom
        - name: NESTRI_AUTH
          value: token
        - name: NESTRI_TOKEN_FILE
          value: /run/nestri/token
        - name: NESTRI_EPOCH
          value: "3"
        - name: NESTRI_FLAVOR
          value: steam
        - name: NESTRI_LAUNCH_CMD
          value: steam -tenfoot -cef-force-gpu
        - name: NESTRI_CAPTURE
          value: auto
        - name: RESOLUTION
          value: 1280x720
        - name: FRAMERATE
          value: "60"
        - name: VIDEO_CODEC
          value: h264
        - name: VIDEO_ENCODER_TYPE
          value: hardware
        - name: NESTRI_ENCODER_FALLBACK
          value: allow
        - name: VIDEO_RATE_CONTROL
          value: cbr
        - name: VIDEO_CQP
          value: "26"
        - name: VIDEO_BIT_DEPTH
          value: "8"
        - name: VIDEO_BITRATE
          value: "6000"
        - name: VIDEO_BITRATE_MAX
          value: "8000"
        - name: NESTRI_VIDEO_BITRATE_MIN
          value: "500"
        - name: VIDEO_LATENCY_CONTROL
          value: lowest-latency
        - name: KEYFRAME_DIST_SECS
          value: "0"
        - name: AUDIO_CAPTURE_METHOD
          value: pipewire
        - name: AUDIO_CODEC
          value: opus
        - name: AUDIO_RATE_CONTROL
          value: cbr
        - name: AUDIO_BITRATE
          value: "128"
        - name: AUDIO_BITRATE_MAX
          value: "192"
        - name: NESTRI_AUDIO_CHANNELS
          value: "2"
        - name: ZERO_COPY
          value: "false"
        - name: AUTO_ZERO_COPY
          value: "true"
        - name: VIDEO_MATCH_DEVICE
          value: "true"
        - name: SOFTWARE_RENDER
          value: "false"
        - name: NESTRI_GPU_MODE
          value: shared
        - name: GPU_VENDOR
          value: amd
        - name: GPU_NAME
          value: l4
        - name: GPU_INDEX
          value: "-1"
        - name: NESTRI_SEATS
          value: "1"
        - name: NESTRI_MAX_PARTICIPANTS
          value: "64"
        - name: NESTRI_ROOM_VISIBILITY
          value: private
        - name: NESTRI_RUN_DIR
          value: /run/user/1000
        - name: NESTRI_GRACE
          value: "25"
        - name: NESTRI_TERMINATION_LOG
          value: /dev/termination-log
        - name: NESTRI_PARENT_STDIN
          value: "false"
        - name: VERBOSE
          value: "false"
        - name: DEBUG
          value: "false"
      resources:
        requests:
          cpu: "2"
          memory: 4Gi
        limits:
          memory: 8Gi
        claims:
          - name: gpu
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - name: home
          mountPath: /home/nestri
        - name: tmp
          mountPath: /tmp
        - name: run
          mountPath: /run/user/1000
        - name: shm
          mountPath: /dev/shm
        - name: token
          mountPath: /run/nestri
          readOnly: true
  volumes:
    - name: home
      emptyDir: {}
    - name: tmp
      emptyDir:
        sizeLimit: 10Gi
    - name: run
      emptyDir:
        medium: Memory
        sizeLimit: 64Mi
    - name: shm
      emptyDir:
        medium: Memory
        sizeLimit: 2Gi
    - name: token
      secret:
        secretName: doom-runner-token
        items:
          - key: token
            path: token
        defaultMode: 288
  resourceClaims:
    - name: gpu
      resourceClaimTemplateName: doom-gpu-d9fa944b
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata:
  name: doom-gpu-d9fa944b
  namespace: play
  labels: {}
  ownerReferences:
    - apiVersion: nestri.io/v1alpha1
      kind: NestriRoom
      name: doom
      uid: room-uid
      controller: true
      blockOwnerDeletion: true
spec:
  spec:
    devices:
      requests:
        - name: gpu
          exactly:
            deviceClassName: gpu.amd.com
            allocationMode: ExactCount
            count: 1
            selectors:
              - cel:
                  expression: device.attributes['gpu.amd.com'].productName.lowerAscii().contains("l4")
              - cel:
                  expression: device.allowMultipleAllocations == true
            capacity:
              requests:
                memory: 8192Mi
