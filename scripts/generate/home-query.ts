// SPDX-License-Identifier: Apache-2.0
// The query for the fullest home of each namespace, which an alert and a panel share.

/**
 * Scheduled backups measure every home, on any storage. The kubelet has stats only for some kinds of volume, and only
 * during play, so its last value counts for a day. The result drops the claim, which has a person's name.
 * @param matcher of labels, such as `namespace="games"`
 */
export function fullestHome(matcher = 'namespace!=""'): string {
  const stat = (name: string): string =>
    `kubelet_volume_stats_${name}_bytes{${matcher},persistentvolumeclaim=~".+-home"}`
  const mounted = `max by (namespace, persistentvolumeclaim) (1 - ${stat('available')} / (${stat('capacity')} > 0))`
  const inPlay = `last_over_time((${mounted})[1d:1m]) and on (namespace) nestri_ready_relay_pods`
  return `max by (namespace) (nestri_fullest_home_ratio{${matcher}} or (${inPlay}))`
}
