// SPDX-License-Identifier: Apache-2.0
// What the dashboards show: panels with their queries, units and words. Names of metrics are those of docs/metrics.md.
// Every replica of the operator counts all rooms, so that their figures are never summed over replicas.

import { growth } from './alert-rule.ts'
import {
  lossOf,
  operator,
  OPERATOR_VARIABLES,
  overRooms,
  quantiles,
  rate,
  relay,
  RELAY_VARIABLES,
} from './dashboard-spec.ts'
import type { DashboardSpec } from './dashboard-spec.ts'
import { GPU_PANELS } from './gpu-panels.ts'
import { LAG_PANELS } from './lag-panels.ts'
import { LIBRARY } from './library-dashboard.ts'
import { OPERATOR } from './operator-dashboard.ts'

const CHOSEN = 'namespace=~"$namespace"'
const QUEUED = operator('nestri_rooms', `${CHOSEN},phase="Queued"`)

const ROOMS: DashboardSpec = {
  id: 'rooms',
  title: 'Rooms',
  text: 'Who plays, who waits, and what keeps rooms from starting.',
  variables: {
    ...RELAY_VARIABLES,
    namespace: { label: 'Namespace', query: 'label_values({__name__=~"nestri_rooms|nestri_relay_rooms"}, namespace)' },
    ...OPERATOR_VARIABLES,
  },
  rows: {
    Now: [
      {
        title: 'Streaming',
        text: 'Rooms with video.',
        unit: 'short',
        show: 'number',
        queries: { rooms: `sum(${relay('rooms', 'state="live"')})` },
      },
      {
        title: 'Players',
        text: 'Viewers who may play, on all relays.',
        unit: 'short',
        show: 'number',
        queries: { players: `sum(${relay('viewers', 'role="player"')})` },
      },
      {
        title: 'Spectators',
        text: 'Viewers who only watch.',
        unit: 'short',
        show: 'number',
        queries: { spectators: `sum(${relay('viewers', 'role="spectator"')})` },
      },
      {
        title: 'Waiting for a GPU',
        text: 'Rooms in the queue. They start when a GPU that fits becomes free.',
        unit: 'short',
        show: 'number',
        queries: { rooms: `max(sum by (pod) (${QUEUED})) or 0 * max(${operator('nestri_build_info')})` },
      },
    ],
    Rooms: [
      {
        title: 'Rooms by phase',
        text: 'NestriRooms as the operator sees them.',
        unit: 'short',
        show: 'stack',
        queries: { '{{phase}}': `max by (phase) (sum by (phase, pod) (${operator('nestri_rooms', CHOSEN)}))` },
      },
      {
        title: 'Waiting rooms by reason',
        text: 'Rooms that should run and are not playable yet; kubectl describe nr says what each one lacks.',
        unit: 'short',
        show: 'stack',
        queries: {
          '{{reason}}': `max by (reason) (sum by (reason, pod) (${operator('nestri_rooms_waiting', CHOSEN)}))`,
        },
      },
      {
        title: 'Crashes by game',
        text: 'Within 15 minutes. The room’s status.gameCrashes has the last exit and output.',
        unit: 'short',
        queries: { '{{game}}': `round(max by (game) ${growth(operator('nestri_game_crashes_total', CHOSEN), '15m')})` },
      },
      {
        title: 'Time to the first frame, all namespaces',
        text: 'From the start of the runner to its first frame at the relay. Image pulls show as minutes.',
        unit: 's',
        queries: quantiles(operator, 'nestri_room_start_duration_seconds', 0.5, 0.95),
      },
      {
        title: 'Rooms given up, all namespaces',
        text: 'Failures by the reason in the condition; the runbook has each of them.',
        unit: 'short',
        show: 'stack',
        queries: {
          '{{reason}}': `max by (reason) (increase(${operator('nestri_room_failures_total')}[$__rate_interval]))`,
        },
      },
      {
        title: 'Rooms on relays',
        text: 'Rooms without video wait for their runner.',
        unit: 'short',
        show: 'stack',
        queries: { '{{state}}': `sum by (state) (${relay('rooms')})` },
      },
      {
        title: 'What needs a person',
        text: 'Rooms, relays and games by the condition whose message names the cure.',
        unit: 'short',
        show: 'table',
        columns: {
          namespace: 'Namespace',
          kind: 'Kind',
          condition: 'Condition',
          reason: 'Reason',
          impact: 'Impact',
          Value: 'How many',
        },
        queries: {
          problems: `max by (namespace, kind, condition, reason, impact) (${operator('nestri_problems', CHOSEN)})`,
        },
      },
    ],
    People: [
      {
        title: 'Viewers by relay',
        text: 'Connections to each relay, also of rooms that another relay carries.',
        unit: 'short',
        show: 'stack',
        queries: { '{{pod}}': `sum by (pod) (${relay('viewers')})` },
      },
      {
        title: 'Viewers on WebSockets',
        text: 'Viewers whom WebRTC does not reach, so that they get video over their WebSocket. A relay takes 64.',
        unit: 'short',
        queries: { '{{pod}}': `sum by (pod) (${relay('socket_viewers')})` },
      },
      {
        title: 'Time to join',
        text: 'From opening the page’s connection to connected media. Players notice more than a second.',
        unit: 's',
        queries: quantiles(relay, 'join_seconds', 0.5, 0.95),
      },
      {
        title: 'Refusals',
        text: 'What relays refused, by code; docs/errors.md says what each means.',
        unit: 'ops',
        queries: { '{{code}}': rate(relay('refusals_total'), 'code') },
      },
    ],
    GPUs: GPU_PANELS,
  },
}

const STREAM: DashboardSpec = {
  id: 'stream-quality',
  title: 'Stream quality',
  text: 'What players notice: frames, delays and losses from the encoder to the browser.',
  variables: { ...RELAY_VARIABLES, room: { label: 'Room', query: `label_values(${relay('room_lag_ratio')}, room)` } },
  rows: {
    'Who lags': LAG_PANELS,
    Runners: [
      {
        title: 'Encoding time, p99',
        text: 'Each runner’s 99th percentile. A frame at 60 per second has 16.7 ms.',
        unit: 's',
        queries: overRooms('runner_encode_p99_seconds'),
      },
      {
        title: 'Capture to last packet, p99',
        text: 'What the runner adds to the delay between drawing a frame and showing it.',
        unit: 's',
        queries: overRooms('runner_capture_to_send_p99_seconds'),
      },
      {
        title: 'Bitrate',
        text: 'What encoders send, and their target, which follows the player’s link.',
        unit: 'bps',
        queries: {
          mean: `avg(${relay('runner_bitrate_bits_per_second', 'stat="mean"')})`,
          'asked for': `avg(${relay('target_bitrate_bits_per_second', 'stat="mean"')})`,
        },
      },
      {
        title: 'Dropped frames',
        text: 'By the stage that dropped them. Drops at capture are normal, because it runs faster than the stream. network: skipped because a connection was congested.',
        unit: 'ops',
        queries: { '{{stage}}': rate(relay('runner_frames_dropped_total'), 'stage') },
      },
      {
        title: 'Key frames',
        text: 'By reason. Each costs several frames’ worth of bitrate; many for pli mean losses at viewers.',
        unit: 'ops',
        queries: { '{{reason}}': rate(relay('runner_key_frames_total'), 'reason') },
      },
    ],
    Relays: [
      {
        title: 'Forwarding time',
        text: 'Time of a probe packet through a media worker, an upper bound of the time from receiving to writing. Players notice more than 20 ms.',
        unit: 's',
        queries: quantiles(relay, 'forward_seconds', 0.5, 0.95, 0.99),
      },
      {
        title: 'CPU of media workers',
        text: 'Share of a core, by worker. One worker cannot use more than 100 %; near it, delays grow.',
        unit: 'percentunit',
        queries: { '{{pod}}/{{slot}}': rate(relay('worker_cpu_seconds_total'), 'pod, slot') },
      },
      {
        title: 'Video sent and received',
        text: 'From runners (in) and to viewers (out).',
        unit: 'Bps',
        queries: { '{{direction}}': rate(relay('video_bytes_total'), 'direction') },
      },
    ],
    Viewers: [
      {
        title: 'Lost packets',
        text: 'Share of video packets that did not arrive at the relay (in) or at viewers (out). More than 1 % is visible.',
        unit: 'percentunit',
        queries: Object.fromEntries(
          ['in', 'out'].map((direction) => [
            direction,
            lossOf(
              relay('video_packets_lost_total', `direction="${direction}"`),
              relay('video_packets_total', `direction="${direction}"`),
            ),
          ]),
        ),
      },
      {
        title: 'Round trip to viewers',
        text: 'Network time there and back. Half of it delays each frame.',
        unit: 's',
        queries: quantiles(relay, 'viewer_round_trip_seconds', 0.5, 0.95),
      },
      {
        title: 'Jitter at viewers',
        text: 'How unevenly packets arrive. Browsers hold frames back by about as much.',
        unit: 's',
        queries: quantiles((name) => relay(name, 'direction="out"'), 'video_jitter_seconds', 0.5, 0.95),
      },
      {
        title: 'Repairs',
        text: 'Packets sent again, and requests for packets and key frames.',
        unit: 'ops',
        queries: {
          'sent again': rate(relay('video_packets_retransmitted_total', 'direction="out"')),
          nack: rate(relay('nacks_total', 'direction="out"')),
          pli: rate(relay('plis_total', 'direction="out"')),
          fir: rate(relay('firs_total', 'direction="out"')),
        },
      },
    ],
  },
}

const MESH: DashboardSpec = {
  id: 'relay-mesh',
  title: 'Relay mesh',
  text: 'Whether relays find each other, agree on who carries which room, and carry rooms for each other.',
  variables: RELAY_VARIABLES,
  rows: {
    Members: [
      {
        title: 'Ready pods',
        text: 'As the operator sees them. At 0, nobody can play on that relay.',
        unit: 'short',
        queries: { '{{namespace}}/{{relay}}': `max by (namespace, relay) (nestri_ready_relay_pods{${CHOSEN}})` },
      },
      {
        title: 'Connected relays',
        text: 'Other relays that each one is connected to. All should show the same number, one less than there are relays.',
        unit: 'short',
        queries: { '{{pod}}': relay('mesh_members') },
      },
      {
        title: 'Reached by gossip',
        text: 'Should be the connected relays, after some seconds.',
        unit: 'short',
        queries: { '{{pod}}': relay('gossip_peers') },
      },
      {
        title: 'Gossip',
        text: 'Messages by topic and fate. Each relay sends both topics about once a second.',
        unit: 'ops',
        queries: { '{{topic}} {{fate}}': rate(relay('gossip_messages_total'), 'topic, fate') },
      },
      {
        title: 'Draining',
        text: '1 while a relay drains and admits nobody new.',
        unit: 'short',
        queries: { '{{pod}}': relay('draining') },
      },
    ],
    Directory: [
      {
        title: 'Rooms known',
        text: 'Rooms of the whole mesh as each relay knows them: if the curves stay apart, the mesh disagrees.',
        unit: 'short',
        queries: { '{{pod}}': relay('directory_rooms') },
      },
      {
        title: 'Relays known',
        text: 'Others whose rooms each relay knows.',
        unit: 'short',
        queries: { '{{pod}}': relay('directory_relays') },
      },
      {
        title: 'Behind',
        text: 'How long a relay’s copy of another relay’s rooms has been out of date. Seconds are normal after a lost connection.',
        unit: 's',
        queries: { '{{pod}}': relay('directory_behind_seconds') },
      },
      {
        title: 'Tables behind',
        text: 'How many of these copies are out of date.',
        unit: 'short',
        queries: { '{{pod}}': relay('directory_relays_behind') },
      },
    ],
    'Rooms between relays': [
      {
        title: 'Open pipes',
        text: 'Media connections of rooms between relays, by their end here: the origin carries the room, the edge has viewers of it.',
        unit: 'short',
        queries: {
          '{{pod}} {{side}}': `sum by (pod, side) (${relay('pipes')})`,
          '{{pod}} rooms of others': `sum by (pod) (${relay('edge_rooms')})`,
        },
      },
      {
        title: 'Traffic between relays',
        text: 'Each room crosses once to each relay that has viewers of it.',
        unit: 'Bps',
        queries: { '{{pod}} {{side}}': rate(relay('pipe_bytes_total'), 'pod, side') },
      },
      {
        title: 'Lost between relays',
        text: 'Share of packets that did not arrive. There is no congestion control between relays: this should be 0.',
        unit: 'percentunit',
        queries: { lost: lossOf(relay('pipe_packets_lost_total'), relay('pipe_packets_total')) },
      },
      {
        title: 'Moves',
        text: 'Rooms that moved between relays while viewers stayed connected, and the seats that moved with them.',
        unit: 'short',
        queries: {
          rooms: `sum(increase(${relay('rooms_moved_total')}[$__rate_interval]))`,
          seats: `sum(increase(${relay('seats_moved_total')}[$__rate_interval]))`,
        },
      },
    ],
  },
}

/** All dashboards. */
export const DASHBOARDS: readonly DashboardSpec[] = [ROOMS, STREAM, MESH, OPERATOR, LIBRARY]
