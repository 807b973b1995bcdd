# SPDX-License-Identifier: Apache-2.0
# Values of the chart. values.schema.json refuses other names and types.

# Where the images come from: <registry>/<name>:<tag>, e.g. ghcr.io/you/nestri. `npm run images -- --push REGISTRY` puts them there.
images:
  registry: localhost/nestri
  # Empty: the chart's appVersion.
  tag: ""
  # For the images below. Rooms and relays with their own image also have their own pull policy.
  pullPolicy: IfNotPresent
  # CPU architecture that these images are built for, if your nodes have several kinds. Their pods stay on such nodes. Empty: any.
  architecture: ""
  # The same as a list, such as [amd64, arm64] for images that have both. Steam and Windows games then stay on amd64.
  architectures: []
  # Names of Secrets with registry credentials, for operator, relays and runners.
  pullSecrets: []
  # Whole image reference that replaces <registry>/<name>:<tag>.
  operator: ""
  relay: ""
  # The Moonlight gateway.
  gateway: ""
  # A smaller image for the ROMs of collections that have a shipped core and no GPU: runner-roms, which is then taken from
  # the registry above, or a whole reference. Empty: that of the flavor retroarch.
  roms: ""
  # Image for each flavor of room. Empty: runner-<flavor>, and runner-common for custom.
  runners:
    demo: ""
    steam: ""
    heroic: ""
    lutris: ""
    retroarch: ""
    windows: ""
    custom: ""

# Labels for every object of the chart and for its pods. No selector uses them. The pods of rooms and relays do not get them.
commonLabels: {}

crds:
  # Install and upgrade the custom resource definitions. They and the rooms stay when the release is uninstalled.
  install: true

operator:
  # One replica leads, the others wait for its lease.
  replicas: 2
  # Namespaces whose rooms and relays the operator runs; empty: all. The operator has rights only in these.
  watchNamespaces: []
  # Grants the rights to delete that a restore needs if the API server has the admission plugin
  # OwnerReferencesPermissionEnforcement. OpenShift and podSecurity.platformIds get them without this.
  guardedOwners: false
  logLevel: info
  # Rooms that the operator works on at the same time.
  roomWorkers: 16
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  # Also for the portal. Both leave a node 3 s after it is tainted not-ready or unreachable, unless you name that taint here.
  tolerations: []
  affinity: {}
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  # Further variables of its container, as in a pod's `env`.
  extraEnv: []

podSecurity:
  # Let the platform choose user and group ids of all pods, as OpenShift requires. Otherwise they are 1000.
  platformIds: false

runners:
  # Which runner pods get their own user namespace (hostUsers: false). auto: those without a GPU, an existingClaim or a game's image, if
  # every node that they may land on supports it; true: all; false: none. See docs/operations.md, Security.
  userNamespaces: auto
  # Localhost seccomp profile that you have put on the nodes, for rooms of the flavor steam or with runner.allowSandbox. Empty:
  # that of sandboxProfile if it is installed, else none, and game launchers cannot create their sandbox. See docs/steam.md.
  sandboxSeccompProfile: ""
  # Extended resource that gives a pod /dev/uinput; empty: none.
  inputResource: ""

# The pods that scan a collection, work on a home, or read a volume for a backup. They fit themselves into a LimitRange.
helperPods:
  # Replaces their requests and limits of cpu and memory, and those of the pods of prepull and sandboxProfile.
  resources: {}

# The game library, where people sign in and press Play. Its relay needs spec.portal. See docs/library.md.
portal:
  # Run the portal.
  enabled: false
  # The NestriRelay whose front page it is.
  relay: nestri
  # Namespace of that relay and of the games. Empty: that of the release, or the first that the operator watches.
  namespace: ""
  # The library's address, if it is not the relay's publicURL.
  url: ""
  # Groups of the provider or proxy that are admitted; * is everybody. Empty: newcomers wait for a host.
  playerGroups: []
  # Groups of the provider or proxy whose members are hosts.
  hostGroups: []
  oidc:
    # URL of the provider. Empty: no OIDC.
    issuer: ""
    # The portal's id there.
    clientID: nestri
    # A Secret in the library's namespace, with the client secret under the key `secret`.
    secretName: ""
    # How the secret is sent: client_secret_basic or client_secret_post. Empty: whichever the provider accepts.
    authMethod: ""
    # The provider's name on the button.
    name: ""
    # Scopes beside openid. Empty: profile and groups, as far as the provider lists them.
    scopes: []
    # The claim with the groups, or a path such as realm_access.roles.
    groupsClaim: groups
    # A ConfigMap in the library's namespace with the certificates of private CAs, in PEM. The portal reads it when it starts.
    caConfigMap: ""
    # Their key in that ConfigMap.
    caKey: ca.crt
    # An HTTP proxy for requests to the provider, such as http://proxy.example.org:3128. Nothing else goes through it.
    httpProxy: ""
  proxy:
    # A Secret with what an authenticating proxy sends as proof, under the key `secret`. Empty: no such proxy.
    secretName: ""
    # The header with the user's permanent id.
    userHeader: X-Forwarded-User
    # The header with the user's name.
    nameHeader: X-Forwarded-Preferred-Username
    # The header with the user's groups. If only userHeader is changed, it makes no new hosts until a host confirms it.
    groupsHeader: X-Forwarded-Groups
  # Empty: operator.priorityClassName.
  priorityClassName: ""
  # Empty: operator.podAnnotations.
  podAnnotations: {}
  # Empty: operator.podLabels.
  podLabels: {}
  # Further variables of its container, as in a pod's `env`.
  extraEnv: []
  # Of its container.
  resources:
    requests: {cpu: 20m, memory: 128Mi}
    limits: {memory: 512Mi}

# Lets Moonlight apps play the library. Experimental. Its pod has the portal's priority, labels and annotations. See
# docs/networking.md, Moonlight.
moonlight:
  # Run the gateway. Needs portal.enabled, and the image `gateway`.
  enabled: false
  # The name that apps show.
  name: Nestri
  # What the pairing dialog tells people to type into their app, such as games.example.org:47989.
  address: ""
  # A Secret in the library's namespace with `tls.key`, `tls.crt` and `secret`. Empty: the chart makes one and keeps it, which
  # Argo CD and `helm template` cannot do. See docs/gitops.md.
  existingSecret: ""
  # The endpointPort of portal.relay.
  relayPort: 8088
  service:
    # A load balancer must carry TCP and UDP on one address.
    type: LoadBalancer
    # Local: only the gateway's node answers. Cluster: every node does, but apps lose their own address, by which people
    # recognise their pairing request and limits are counted.
    externalTrafficPolicy: Local
    # Of the load balancer, for TCP and UDP.
    port: 47989
    # With the type NodePort, for TCP and UDP.
    nodePort: 30989
    # Empty: the cluster's default.
    loadBalancerClass: ""
    # Networks that the load balancer admits. Empty: all.
    loadBalancerSourceRanges: []
    annotations: {}
  # Empty: operator.nodeSelector.
  nodeSelector: {}
  # Empty: operator.tolerations.
  tolerations: []
  # Further variables of its container, as in a pod's `env`.
  extraEnv: []
  # Of its container.
  resources:
    requests: {cpu: 200m, memory: 256Mi}
    limits: {memory: 1Gi}

# A CronJob that backs up the library's namespace. See docs/cluster-backups.md.
backup:
  # When it runs, in cron's format, such as "0 5 * * *". Empty: never, and nothing gets its rights.
  schedule: ""
  # Of the schedule, such as Europe/Berlin. Empty: that of the control plane, which is usually UTC.
  timeZone: ""
  # A claim in the library's namespace that gets the files. No room, game or collection may use it.
  existingClaim: ""
  # How many of the newest backups stay. An older one also stays while it is the last whole backup of a home.
  keep: 7
  # NestriBackupOld fires, and `nestri status` fails, if the newest backup is older. Raise it for a weekly schedule.
  maxAgeHours: 30
  # A backup that takes longer is stopped, and counts as failed.
  timeoutSeconds: 21600
  # Empty: operator.nodeSelector.
  nodeSelector: {}
  # Empty: operator.tolerations.
  tolerations: []
  # For example {linkerd.io/inject: disabled}, which keeps a sidecar out of its pod. Empty: operator.podAnnotations.
  podAnnotations: {}
  # Empty: operator.podLabels.
  podLabels: {}
  # Further variables of its container, as in a pod's `env`.
  extraEnv: []
  # Of its container.
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}

# A DaemonSet that keeps images on the game nodes, so that a start waits for no download.
prepull:
  # Flavors whose runner images it keeps. roms means images.roms.
  flavors: []
  # Further images. Each needs the program `sleep`.
  images: []
  # Images with a game's files, as in storage.library.image. They are pulled with images.pullSecrets.
  games: []
  # The game nodes. Empty: all that run Linux.
  nodeSelector: {}
  # Their taints.
  tolerations:
    - {key: nvidia.com/gpu, operator: Exists}
    - {key: amd.com/gpu, operator: Exists}

# Placeholder pods that keep capacity free. A room evicts one, and an autoscaler then adds a node for it. See docs/autoscaling.md.
spare:
  # Rooms that can start without waiting for a node.
  replicas: 0
  # What one room needs, for example {nvidia.com/gpu: 1, cpu: 4, memory: 8Gi}.
  resources: {}
  # The game nodes. Empty: all that run Linux.
  nodeSelector: {}
  # Their taints, besides the one that is named after the GPU's resource.
  tolerations: []

# The seccomp profile for the sandboxes of Steam, Heroic and Lutris. See docs/steam.md.
sandboxProfile:
  # Copy it to every node with a DaemonSet, which runs as root without capabilities and mounts one folder of the node.
  install: false
  # An existing namespace for the DaemonSet, with the Pod Security level privileged. Empty: that of the release.
  namespace: ""
  # The kubelet's root folder. k0s has /var/lib/k0s/kubelet, MicroK8s /var/snap/microk8s/common/var/lib/kubelet.
  kubeletRoot: /var/lib/kubelet
  # Nodes that get the profile. Empty: all that run Linux, whatever their taints.
  nodeSelector: {}

gpu:
  # Vendor for rooms that name none while no node has a GPU. Set it for pools that scale from zero.
  defaultVendor: ""
  # pack: rooms fill one GPU node after the other, so that an autoscaler can remove empty ones. spread: they use all nodes.
  placement: pack
  # Extended resources of the device plugins, by vendor. Of several, the first that a node offers is used.
  resources:
    nvidia: [nvidia.com/gpu]
    amd: [amd.com/gpu]
    intel: [gpu.intel.com/xe, gpu.intel.com/i915]
  # Extended resources that hand out a share of a GPU, for gpu.mode shared.
  sharedResources:
    nvidia: [nvidia.com/gpu.shared]
    amd: []
    intel: []
  # Device classes of the DRA drivers.
  deviceClasses:
    nvidia: gpu.nvidia.com
    amd: gpu.amd.com
    intel: gpu.intel.com
  # Runtime classes of the pods, by vendor. Empty: the class nvidia for NVIDIA, if the cluster has it and the GPU nodes do not
  # list their handlers without it; otherwise the default runtime. none: always the default runtime.
  runtimeClasses:
    nvidia: ""
    amd: ""
    intel: ""
  # Ids of the nodes' groups that may open /dev/dri/renderD128: `getent group render video`. Empty: the operator learns them.
  deviceGroups: []

monitoring:
  # Turns on the monitors, alerts and dashboards below, for the Prometheus operator and Grafana. See docs/monitoring.md.
  enabled: false

metrics:
  port: 8080
  # Labels for all monitors and rules, by which your Prometheus selects them. Empty: with monitoring.enabled, the operator
  # adds them, and gets the right to list Prometheus objects for that.
  labels: {}
  # Helm's notes then say whether a Prometheus selects your labels. Helm fails if you may not list Prometheus objects in all namespaces
  # and read the release's namespace. `nestri status` checks the same without this value.
  checkSelectors: false
  # Scrapes the operator, through the Prometheus operator. Left out if the cluster does not know the kind.
  serviceMonitor:
    enabled: false
    interval: 30s
    # They override metrics.labels.
    labels: {}
  # Scrapes the relay pods, the portal and the Moonlight gateway.
  relayPodMonitor:
    enabled: false
    interval: 30s
    # They override metrics.labels.
    labels: {}
  # Alerts as a PrometheusRule. Left out if the cluster does not know the kind.
  alerts:
    enabled: false
    # They override metrics.labels.
    labels: {}
    # Address at which you publish the pages of docs/runbook. Empty: alerts have no link.
    runbook: ""

# Dashboards for Grafana, as ConfigMaps that its sidecar finds by their label. They need both monitors above.
dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
  # For example grafana_folder: Games, if kube-prometheus-stack has grafana.sidecar.dashboards.folderAnnotation=grafana_folder
  # and grafana.sidecar.dashboards.provider.foldersFromFilesStructure=true.
  annotations: {}

networkPolicy:
  # Allows only scrapes and probes to reach the operator, and keeps the Moonlight gateway to its relay.
  enabled: true
  # Forbids sandbox.network host, so that no game reaches a private network. See docs/confinement.md.
  rooms: false
  # Allows links for testers although the network plugin enforces no policy. Their games then reach your cluster's network.
  acceptUnenforced: false
  # Public networks that games may not reach, besides the private ones and the addresses of the nodes.
  closedNetworks: []
  # Port on which the name server pods in kube-system listen, such as Gardener's 8053.
  dnsPort: 53

# HTTPS for the page of one relay, through an Ingress. WebRTC does not go this way; see docs/networking.md, HTTPS.
ingress:
  enabled: false
  # Name of the NestriRelay, in the release's namespace, or in the first of operator.watchNamespaces if that is not watched.
  relay: nestri
  port: 8088
  className: ""
  host: ""
  tlsSecretName: ""
  annotations: {}

# The same through an HTTPRoute.
gateway:
  enabled: false
  relay: nestri
  port: 8088
  host: ""
  # How the Gateway's timeout is lifted: route (in the HTTPRoute), gke (a GCPBackendPolicy), none, or auto, by the cluster.
  timeouts: auto
  # parentRefs of the HTTPRoute.
  parentRefs: []

serviceAccount:
  # Empty: the name of the operator's Deployment.
  name: ""
  annotations: {}

# The room that `helm test` starts.
test:
  # NestriRelay to use, in the same namespace as ingress.relay. Empty: any that the room may use.
  relay: ""
  timeoutSeconds: 180
