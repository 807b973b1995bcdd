// SPDX-License-Identifier: Apache-2.0
// The dashboard of the game library.

import { quantiles, rate } from './dashboard-spec.ts'
import type { DashboardSpec } from './dashboard-spec.ts'
import { fullestHome } from './home-query.ts'

const CHOSEN = 'namespace=~"$namespace"'
const NO_BACKUP = 'No scheduled backup'

/** Every replica of the operator has the same value. */
function backup(name: string, by = 'namespace'): string {
  return `max by (${by}) (nestri_backup_${name}{${CHOSEN}})`
}

function portal(name: string): string {
  return `nestri_portal_${name}{namespace=~"$namespace"}`
}

function gateway(name: string): string {
  return `nestri_gateway_${name}{namespace=~"$namespace"}`
}

function gatewayGrowth(name: string): string {
  return `sum by (result) (increase(${gateway(name)}[$__rate_interval]))`
}

function growth(name: string, by: string): string {
  return `sum by (${by}) (increase(${portal(name)}[$__rate_interval]))`
}

export const LIBRARY: DashboardSpec = {
  id: 'library',
  title: 'Library',
  text: 'What people play, how long they wait, and why sessions end.',
  variables: { namespace: { label: 'Namespace', query: 'label_values(nestri_portal_queue_length, namespace)' } },
  rows: {
    Sessions: [
      {
        title: 'Sessions by game',
        text: 'Starting and playing.',
        unit: 'short',
        show: 'stack',
        queries: { '{{game}}': `sum by (game) (${portal('sessions')})` },
      },
      {
        title: 'Places and queue',
        text: 'People wait when all places are taken.',
        unit: 'short',
        queries: {
          places: `sum(${portal('session_limit')})`,
          taken: `sum(${portal('sessions')}) or 0 * sum(${portal('session_limit')})`,
          waiting: `sum(${portal('queue_length')})`,
        },
      },
      {
        title: 'Time played',
        text: 'In each interval, by game, for members and for testers. Pauses and testers without video do not count.',
        unit: 's',
        show: 'stack',
        queries: { '{{game}}, {{player}}s': growth('played_seconds_total', 'game, player') },
      },
      {
        title: 'Ends',
        text: "By reason. The host's page explains each failure.",
        unit: 'short',
        show: 'stack',
        queries: { '{{reason}}': growth('session_ends_total', 'reason') },
      },
    ],
    Waiting: [
      {
        title: 'Wait for a place',
        text: 'From Play until the session starts.',
        unit: 's',
        queries: quantiles(portal, 'queue_wait_seconds', 0.5, 0.95),
      },
      {
        title: 'Steps of a start',
        text: "Mean time of each. If image is slow, list the image in the chart's prepull.",
        unit: 's',
        queries: {
          '{{step}}': ['sum', 'count'].map((part) => rate(portal(`start_step_seconds_${part}`), 'step')).join(' / '),
        },
      },
    ],
    Access: [
      {
        title: 'Sign-ins',
        text: 'Many refusals mean guessing, or a provider that is down.',
        unit: 'short',
        queries: { '{{method}} {{result}}': growth('sign_ins_total', 'method, result') },
      },
      {
        title: 'Connected relays',
        text: 'At 0, nobody reaches the library.',
        unit: 'short',
        queries: { '{{namespace}}': portal('relays_connected') },
      },
    ],
    Storage: [
      {
        title: 'Collections',
        text: 'At 0, its games may not start. kubectl describe ncol has the cause.',
        unit: 'short',
        show: 'table',
        columns: { namespace: 'Namespace', collection: 'Collection', reason: 'Reason', Value: 'Ready' },
        whenEmpty: 'No collection',
        queries: { ready: `max by (namespace, collection, reason) (nestri_collection_ready{${CHOSEN}})` },
      },
      {
        title: 'Fullest home',
        text: 'Used share of its disk, as the last scheduled backup or the kubelet saw it.',
        unit: 'percentunit',
        queries: { '{{namespace}}': fullestHome(CHOSEN) },
      },
    ],
    Backups: [
      {
        title: 'Age of the newest backup',
        text: 'Only a file that was read back counts.',
        unit: 's',
        show: 'number',
        whenEmpty: NO_BACKUP,
        queries: { '{{namespace}}': `time() - ${backup('timestamp_seconds')}` },
      },
      {
        title: 'Failed backups',
        text: '1 until the next one succeeds. nestri status names the cause.',
        unit: 'short',
        queries: { '{{namespace}}': backup('failed') },
      },
      {
        title: 'Homes in the newest backup',
        text: 'Missing, emptied and partial ones lack saves. Those in use may lack only their newest.',
        unit: 'short',
        show: 'stack',
        queries: { '{{state}}': `sum by (state) (${backup('volumes', 'namespace, state')})` },
      },
      {
        title: 'Space for backups',
        text: 'The next backup is written before the oldest is removed, so it has to fit into the free space.',
        unit: 'bytes',
        queries: { '{{namespace}} newest backup': backup('size_bytes'), '{{namespace}} free': backup('free_bytes') },
      },
    ],
    Moonlight: [
      {
        title: 'Streams to apps',
        text: 'This row is empty without moonlight.enabled. A crash ends all streams, but no game.',
        unit: 'short',
        queries: { streams: `sum(${gateway('streams')})`, crashes: gatewayGrowth('media_exits_total') },
      },
      {
        title: 'Sent to apps',
        text: 'With parity.',
        unit: 'bps',
        show: 'stack',
        queries: { '{{kind}}': `8 * ${rate(gateway('sent_bytes_total'), 'kind')}` },
      },
      {
        title: 'Loss at apps',
        text: 'Per second. An app asks for a key frame if parity cannot repair a loss.',
        unit: 'short',
        queries: {
          'lost packets': rate(gateway('lost_packets_total')),
          'key frame requests': rate(gateway('key_frame_requests_total')),
        },
      },
      {
        title: 'Pairings and launches',
        text: 'The app shows why a launch was refused.',
        unit: 'short',
        queries: {
          'pairing {{result}}': gatewayGrowth('pairings_total'),
          'launch {{result}}': gatewayGrowth('launches_total'),
        },
      },
    ],
  },
}
