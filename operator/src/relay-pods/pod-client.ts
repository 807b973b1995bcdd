// SPDX-License-Identifier: Apache-2.0
// The API client for one relay pod, over plain HTTP inside the cluster.

import { RelayClient } from '@nestri/room'
import type { Sign } from '@nestri/room'
import type { Clock } from '@nestri/runtime'
import type { RelayTarget } from './pod-ref.ts'

/** @param sign signs with a key of the pod's relay */
export function podClient({ ref, host, port }: RelayTarget, sign: Sign, clock: Clock): RelayClient {
  return new RelayClient({ name: `relay pod ${ref.pod}`, host, port, sign, clock })
}
