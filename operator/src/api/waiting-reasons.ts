// SPDX-License-Identifier: Apache-2.0
// The kubelet's reasons for a container that cannot start (`state.waiting.reason`), for runner and relay pods alike.

/** The image cannot be pulled. */
export const IMAGE_PULL_REASONS: ReadonlySet<string> = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
  'ErrImageNeverPull',
  'ImageInspectError',
  'RegistryUnavailable',
  'SignatureValidationFailed',
])

/** The container cannot be created or started as it is configured. */
export const CONFIG_REASONS: ReadonlySet<string> = new Set([
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  'PreCreateHookError',
  'PreStartHookError',
])
