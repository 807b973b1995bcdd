// SPDX-License-Identifier: Apache-2.0
// The configuration files of a node's components. JSON wherever YAML is wanted: it is YAML. Pure.

import { join } from 'node:path'
import { pathsOf } from './layout.ts'
import type { NodeSpec } from './layout.ts'
import { PAUSE_IMAGE } from './pause-image.ts'
import { identityOf } from './topology.ts'

/** Paths of certificates and kubeconfigs by name, in the cluster's folder. */
export function pkiFile(folder: string, name: string): string {
  return join(pathsOf(folder).pki, name)
}

const json = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`

/** Name and content of every configuration file. */
export function configFiles(spec: NodeSpec): Record<string, string> {
  return {
    'audit.yaml': json(auditPolicy),
    'scheduler.yaml': json(scheduler(spec)),
    'containerd.toml': containerd(spec),
    'kubelet.yaml': json(kubelet(spec)),
    'proxy.yaml': json(proxy(spec)),
    Corefile: corefile(spec),
    'resolv.conf': `nameserver ${spec.network.nodeAddress}\n`,
    'cni/10-nestri.conflist': json(cni(spec)),
  }
}

const auditPolicy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata' }],
}

function scheduler({ folder }: NodeSpec): object {
  return {
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    leaderElection: { leaderElect: false },
    clientConnection: { kubeconfig: pkiFile(folder, 'scheduler.kubeconfig'), qps: 500, burst: 1000 },
  }
}

function containerd({ folder, snapshotter, programs, cniPlugins }: NodeSpec): string {
  const { config, containerdSocket } = pathsOf(folder)
  const off = ['snapshotter.v1.btrfs', 'snapshotter.v1.zfs', 'snapshotter.v1.devmapper', 'nri.v1.nri']
  return `version = 3
root = '/var/lib/containerd'
state = '/run/containerd'
disabled_plugins = [${off.map((name) => `'io.containerd.${name}'`).join(', ')}]
[grpc]
  address = '${containerdSocket}'
[plugins.'io.containerd.cri.v1.images']
  snapshotter = '${snapshotter}'
[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = '${PAUSE_IMAGE}'
[plugins.'io.containerd.transfer.v1.local']
  unpack_config = [{ platform = 'linux', snapshotter = '${snapshotter}' }]
[plugins.'io.containerd.cri.v1.runtime']
  # Without CAP_SYS_RESOURCE a score cannot be lowered.
  restrict_oom_score_adj = true
  # Its profile would stay in the kernel.
  disable_apparmor = true
  disable_hugetlb_controller = true
  tolerate_missing_hugetlb_controller = true
  device_ownership_from_security_context = true
[plugins.'io.containerd.cri.v1.runtime'.cni]
  bin_dirs = ['${cniPlugins}']
  conf_dir = '${join(config, 'cni')}'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
  runtime_type = 'io.containerd.runc.v2'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
  SystemdCgroup = false
  BinaryName = '${programs['runc'] ?? 'runc'}'
`
}

function kubelet(spec: NodeSpec): object {
  const { folder, network, cgroup } = spec
  const { config, containerdSocket } = pathsOf(folder)
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerRuntimeEndpoint: `unix://${containerdSocket}`,
    cgroupDriver: 'cgroupfs',
    failCgroupV1: false,
    cgroupRoot: `/${cgroup}`,
    cgroupsPerQOS: true,
    enforceNodeAllocatable: ['pods'],
    // What it sees already is as it wants it (mounts.ts); should that fail, it must not write.
    protectKernelDefaults: true,
    failSwapOn: false,
    // The disk is shared with all that the machine does: how full it is says nothing about the node's pods.
    evictionHard: {
      'memory.available': '100Mi',
      'nodefs.available': '0%',
      'nodefs.inodesFree': '0%',
      'imagefs.available': '0%',
      'imagefs.inodesFree': '0%',
    },
    imageGCHighThresholdPercent: 100,
    imageGCLowThresholdPercent: 99,
    authentication: {
      anonymous: { enabled: false },
      x509: { clientCAFile: pkiFile(folder, 'ca.crt') },
      webhook: { enabled: true },
    },
    authorization: { mode: 'Webhook' },
    tlsCertFile: pkiFile(folder, 'node.crt'),
    tlsPrivateKeyFile: pkiFile(folder, 'node.key'),
    resolvConf: join(config, 'resolv.conf'),
    clusterDNS: [network.nodeAddress],
    clusterDomain: 'cluster.local',
    maxPods: identityOf(spec).maxPods,
    nodeStatusUpdateFrequency: '4s',
    registerWithTaints: [],
  }
}

function proxy(spec: NodeSpec): object {
  const { folder, network, bridgeFilter } = spec
  return {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    clientConnection: { kubeconfig: pkiFile(folder, 'proxy.kubeconfig') },
    mode: 'nftables',
    hostnameOverride: identityOf(spec).name,
    clusterCIDR: network.pods,
    // Without the filter, answers of a pod to another one on the bridge would not come back through the service: both then
    // see the node's address.
    nftables: { syncPeriod: '30s', minSyncPeriod: '100ms', masqueradeAll: !bridgeFilter },
    // nf_conntrack_max cannot be written from a network namespace.
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
  }
}

/** Names outside of the cluster do not exist for its pods: nothing is routed further than the host anyway. */
function corefile({ folder, network, nodes = 1 }: NodeSpec): string {
  // A plugin that is used here must be imported in modules/kube/main.go.
  // Many clusters cache names this long, which matters when pods move.
  const [ttl, cache] = nodes > 1 ? [30, 'cache 30'] : [5, '']
  return `cluster.local:53 in-addr.arpa:53 {
    bind ${network.nodeAddress}
    errors
    ready 127.0.0.1:8181
    kubernetes cluster.local in-addr.arpa {
        kubeconfig ${pkiFile(folder, 'dns.kubeconfig')}
        pods insecure
        ttl ${ttl}
    }
    ${cache}
}
.:53 {
    bind ${network.nodeAddress}
    errors
    template ANY ANY . {
        rcode NXDOMAIN
    }
}
`
}

function cni(spec: NodeSpec): object {
  const bridge = {
    type: 'bridge',
    bridge: 'cni0',
    isGateway: true,
    hairpinMode: true,
    ipam: {
      type: 'host-local',
      ranges: [[{ subnet: identityOf(spec).pods }]],
      // Leases must not outlive a power cut.
      dataDir: '/run/cni/networks',
      routes: [{ dst: '0.0.0.0/0' }],
    },
  }
  return {
    cniVersion: '1.0.0',
    name: 'nestri',
    plugins: [bridge, { type: 'portmap', capabilities: { portMappings: true } }],
  }
}
