// SPDX-License-Identifier: Apache-2.0
// Which GPU a runner asks the cluster for, and in which form: an extended resource of a device plugin, or a claim of a
// DRA driver (resource.k8s.io/v1). Decided once for each pod. Pure.

import { createHash } from 'node:crypto'
import type { NestriRoomSpec } from '@nestri/protocol'
import { GPU_VENDORS } from './config.ts'
import type { GpuConfig, GpuVendor, GpuVendorConfig } from './config.ts'

type GpuSpec = NestriRoomSpec['gpu']

/** What the cluster has, as far as rooms care. */
export interface ClusterGpus {
  /** Extended resources that at least one node offers. */
  resources: ReadonlySet<string>
  /** DeviceClasses that exist. */
  deviceClasses: ReadonlySet<string>
  /** RuntimeClasses that exist, without a vendor's usual one if its GPU nodes lack the handler. */
  runtimeClasses: ReadonlySet<string>
  /** Values of node labels, by label; only the labels of GPU models and of their memory. */
  labelValues: ReadonlyMap<string, ReadonlySet<string>>
}

/** A node selector term's requirement. */
export interface NodeRequirement {
  key: string
  operator: 'In' | 'Gt'
  values: string[]
}

interface Chosen {
  vendor: GpuVendor
  count: number
  runtimeClass: string
  env: Readonly<Record<string, string>>
}

export interface ExtendedResourceGpu extends Chosen {
  kind: 'extendedResource'
  resource: string
  /** What the node has to be, besides offering the resource. */
  nodes: NodeRequirement[]
}

export interface ClaimedGpu extends Chosen {
  kind: 'resourceClaim'
  deviceClass: string
  /** ResourceClaimTemplate of the user; empty = the operator makes one. */
  template: string
  /** CEL expressions that a device has to fulfil. */
  selectors: string[]
  /** Share of the memory that is taken of a device which several claims may use; undefined = the whole device. */
  sharedMemoryMiB: number | undefined
}

export type Gpu = ExtendedResourceGpu | ClaimedGpu
export type GpuChoice = { kind: 'none' } | { kind: 'missing'; wanted: string } | ExtendedResourceGpu | ClaimedGpu

/** The form in which a room gets its GPU. `missing` = nothing of the kind is there, and it cannot be told what to ask for. */
export function chooseGpu(spec: GpuSpec, config: GpuConfig, cluster: ClusterGpus): GpuChoice {
  if (spec.mode === 'none' || spec.count === 0) return { kind: 'none' }
  const vendors = spec.vendor === 'auto' ? GPU_VENDORS : [spec.vendor]
  const offered = vendors.find((vendor) => isOffered(spec, config[vendor], cluster))
  // A vendor that is named is asked for although no node has it now: an autoscaler may bring one.
  const vendor = offered ?? (spec.vendor === 'auto' ? namedBy(spec, config) : spec.vendor)
  if (vendor === undefined) return { kind: 'missing', wanted: formatWanted(vendors, config) }
  const choice = takesClaim(spec, config[vendor], cluster)
    ? claim(spec, vendor, config[vendor], cluster)
    : extendedResource(spec, vendor, config[vendor], cluster)
  const name = choice.kind === 'extendedResource' ? choice.resource : choice.template || choice.deviceClass
  if (name !== '') return choice
  const value = choice.kind === 'extendedResource' ? 'resources' : 'deviceClasses'
  return {
    kind: 'missing',
    wanted: `a GPU that the operator may ask for: gpu.${value}.${vendor} is empty in the chart`,
  }
}

/** The extended resource or device class. Rooms that wait for the same one form a queue. */
export function resourceOf(gpu: Gpu): string {
  return gpu.kind === 'extendedResource' ? gpu.resource : gpu.deviceClass
}

/** One GPU of each vendor that the cluster offers, in the order of preference; none if the spec implies a vendor. */
export function vendorOptions({ gpu, video }: NestriRoomSpec, config: GpuConfig, cluster: ClusterGpus): Gpu[] {
  const names = [gpu.resourceName, gpu.resourceClaimTemplateName, gpu.runtimeClassName, video.encoder.name]
  if (gpu.vendor !== 'auto' || names.some((name) => name !== '')) return []
  return GPU_VENDORS.filter((vendor) => isOffered(gpu, config[vendor], cluster))
    .map((vendor) => chooseGpu({ ...gpu, vendor }, config, cluster))
    .filter((choice) => 'vendor' in choice)
}

/** Whether anything of what was chosen is there now. */
export function isThere(choice: ExtendedResourceGpu | ClaimedGpu, cluster: ClusterGpus): boolean {
  return choice.kind === 'resourceClaim'
    ? choice.template !== '' || cluster.deviceClasses.has(choice.deviceClass)
    : cluster.resources.has(choice.resource)
}

function isOffered(spec: GpuSpec, config: GpuVendorConfig, cluster: ClusterGpus): boolean {
  const names = spec.resourceName === '' ? [...config.resources, ...config.sharedResources] : [spec.resourceName]
  const byPlugin = spec.allocation !== 'resourceClaim' && names.some((name) => cluster.resources.has(name))
  const byDriver = spec.allocation !== 'extendedResource' && cluster.deviceClasses.has(config.deviceClass)
  return byPlugin || byDriver
}

/** The vendor that follows from what the user named besides it, or else the administrator. */
function namedBy({ resourceName, resourceClaimTemplateName }: GpuSpec, config: GpuConfig): GpuVendor | undefined {
  if (resourceName === '' && resourceClaimTemplateName === '') return config.defaultVendor
  const domain = resourceName.split('/')[0]
  return (
    GPU_VENDORS.find((vendor) => config[vendor].resources.some((name) => name.split('/')[0] === domain)) ?? 'nvidia'
  )
}

function takesClaim(spec: GpuSpec, config: GpuVendorConfig, cluster: ClusterGpus): boolean {
  if (spec.allocation !== 'auto') return spec.allocation === 'resourceClaim'
  if (spec.resourceClaimTemplateName !== '') return true
  if (spec.resourceName !== '' || !cluster.deviceClasses.has(config.deviceClass)) return false
  // A claim takes a whole device unless the driver can divide it, so that a share is better asked of a device plugin.
  return (
    spec.mode !== 'shared' ||
    ![...config.sharedResources, ...config.resources].some((name) => cluster.resources.has(name))
  )
}

function extendedResource(
  spec: GpuSpec,
  vendor: GpuVendor,
  config: GpuVendorConfig,
  cluster: ClusterGpus,
): ExtendedResourceGpu {
  const nodes: NodeRequirement[] = []
  if (spec.name !== '') nodes.push(productRequirement(spec.name, config, cluster))
  if (spec.minMemoryMiB > 0) nodes.push(memoryRequirement(spec.minMemoryMiB, config, cluster))
  return {
    kind: 'extendedResource',
    vendor,
    count: spec.count,
    resource: spec.resourceName === '' ? resourceFor(spec, config, cluster) : spec.resourceName,
    runtimeClass: runtimeClassOf(spec, config, cluster),
    env: config.env,
    nodes,
  }
}

function resourceFor({ mode }: GpuSpec, { resources, sharedResources }: GpuVendorConfig, cluster: ClusterGpus): string {
  const wanted = mode === 'shared' ? [...sharedResources, ...resources] : resources
  return wanted.find((name) => cluster.resources.has(name)) ?? resources[0] ?? ''
}

/**
 * Node affinity knows no part of a value, so the models that the nodes have now are looked through. Where none fits, the
 * name itself is asked for, as feature discovery would write it: such a node may be added.
 */
function productRequirement(name: string, { productLabel }: GpuVendorConfig, cluster: ClusterGpus): NodeRequirement {
  const wanted = labelForm(name).toLowerCase()
  const found = [...(cluster.labelValues.get(productLabel) ?? [])].filter((value) =>
    value.toLowerCase().includes(wanted),
  )
  return { key: productLabel, operator: 'In', values: found.length > 0 ? found.toSorted() : [labelForm(name)] }
}

/** In the label's own unit. Sizes with a unit cannot be compared, so that those of the nodes are looked through, as models are. */
function memoryRequirement(
  minMiB: number,
  { memoryLabel: key, memoryUnit }: GpuVendorConfig,
  cluster: ClusterGpus,
): NodeRequirement {
  if (memoryUnit === 'MiB') return { key, operator: 'Gt', values: [String(minMiB - 1)] }
  if (memoryUnit === 'bytes') return { key, operator: 'Gt', values: [String(minMiB * 1024 * 1024 - 1)] }
  const leastGiB = Math.ceil(minMiB / 1024)
  const found = [...(cluster.labelValues.get(key) ?? [])].filter((value) => Number.parseInt(value, 10) >= leastGiB)
  return { key, operator: 'In', values: found.length > 0 ? found.toSorted() : [`${leastGiB}G`] }
}

/** Where the container runtime of a vendor is not the nodes' default, a pod without its class gets the GPU and no driver. */
function runtimeClassOf(
  { runtimeClassName }: GpuSpec,
  { runtimeClass, usualRuntimeClass }: GpuVendorConfig,
  cluster: ClusterGpus,
): string {
  return runtimeClassName || runtimeClass || (cluster.runtimeClasses.has(usualRuntimeClass) ? usualRuntimeClass : '')
}

function labelForm(name: string): string {
  return name
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .slice(0, 63)
    .replace(/^[-_.]+|[-_.]+$/g, '')
}

function claim(spec: GpuSpec, vendor: GpuVendor, config: GpuVendorConfig, cluster: ClusterGpus): ClaimedGpu {
  const domain = config.deviceClass
  const shared = spec.mode === 'shared'
  const selectors: string[] = []
  if (spec.name !== '') {
    const text = JSON.stringify(spec.name.toLowerCase())
    selectors.push(`device.attributes['${domain}'].${config.productAttribute}.lowerAscii().contains(${text})`)
  }
  if (spec.minMemoryMiB > 0 && !shared) {
    selectors.push(`device.capacity['${domain}'].memory.compareTo(quantity('${spec.minMemoryMiB}Mi')) >= 0`)
  }
  if (shared) selectors.push('device.allowMultipleAllocations == true')
  return {
    kind: 'resourceClaim',
    vendor,
    count: spec.count,
    deviceClass: domain,
    template: spec.resourceClaimTemplateName,
    selectors,
    sharedMemoryMiB: shared && spec.minMemoryMiB > 0 ? spec.minMemoryMiB : undefined,
    runtimeClass: runtimeClassOf(spec, config, cluster),
    env: config.env,
  }
}

function formatWanted(vendors: readonly GpuVendor[], config: GpuConfig): string {
  return `a GPU (${vendors.flatMap((vendor) => [...config[vendor].resources]).join(', ')}, or a device class of a DRA driver)`
}

/** The ResourceClaimTemplate of a room, for server-side apply. */
export function claimTemplate(
  gpu: ClaimedGpu,
  metadata: { name: string; namespace: string; labels: Record<string, string>; ownerReferences: object[] },
): { apiVersion: string; kind: string; metadata: typeof metadata; spec: object } {
  return { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaimTemplate', metadata, spec: claimSpec(gpu) }
}

/** Tells the requests of two templates apart. */
export function claimDigest(gpu: ClaimedGpu): string {
  return createHash('sha256')
    .update(JSON.stringify(claimSpec(gpu)))
    .digest('hex')
    .slice(0, 8)
}

function claimSpec(gpu: ClaimedGpu): object {
  const exactly = {
    deviceClassName: gpu.deviceClass,
    allocationMode: 'ExactCount',
    count: gpu.count,
    ...(gpu.selectors.length === 0 ? {} : { selectors: gpu.selectors.map((expression) => ({ cel: { expression } })) }),
    ...(gpu.sharedMemoryMiB === undefined ? {} : { capacity: { requests: { memory: `${gpu.sharedMemoryMiB}Mi` } } }),
  }
  return { spec: { devices: { requests: [{ name: 'gpu', exactly }] } } }
}
