// SPDX-License-Identifier: Apache-2.0
// The tests that CI leaves to `npm run verify:long`. `npm test -- --all` and `npm run e2e` run them too. Add a row
// only if another test in CI shows the same feature.

/** Leaves out the whole file. */
const ALL = 'all'

/**
 * By file: `ALL`, or parts of the titles of its slow tests.
 * @type {Readonly<Record<string, 'all' | readonly string[]>>}
 */
export const SLOW = {
  'tools/cluster/test/api-server.test.ts': ALL,
  'tools/cluster/test/tools.test.ts': ['an old Go is not used'],
  'operator/test/kube/informer.test.ts': ['whose place in history'],
  'operator/test/kube/leader-election.test.ts': ['a replica takes over at once'],
  'operator/test/relay/life.test.ts': ['may be killed at every write'],
  'operator/test/room/crash.test.ts': ALL,
  'operator/test/room/tricks.test.ts': ALL,
  'operator/test/room/wrong.test.ts': ['a hundred rooms applied', 'changed a hundred times'],

  'local/test/example-rooms.test.ts': ALL,
  'local/test/installed.test.ts': ALL,
  'local/test/launch.test.ts': ['a game that ends at once again and again', 'also after Ctrl-Z'],
  'relay/test/consent.test.ts': ALL,
  'relay/test/fuzz.test.ts': ALL,
  'relay/test/mesh-hosts.test.ts': ['that were all stopped', 'a cut cable', 'where NATs let nobody through'],
  'relay/test/mesh-rooms.test.ts': ALL,
  'relay/test/metrics.test.ts': ['relays of a mesh count members'],
  'relay/test/rooms.test.ts': ['a storm of key-frame', 'spectators come and go', 'a runner that wants to know'],
  'relay/test/runner-renditions.test.ts': ['^x264enc sends', 'openh264enc sends', 'vp8enc sends', 'x265enc sends'],
  'relay/test/whep.test.ts': ['a player that cannot follow'],
  'relay/test/whip.test.ts': ['publishers that never connect'],
  'streamer/test/endurance.test.ts': ALL,
  'streamer/test/game-life.test.ts': ['why a game failed', 'too busy to answer', 'when somebody kills'],
  'streamer/test/hardware-session.test.ts': ['hang during play', 'crash during play', 'error during play, on nvidia'],
  'streamer/test/relay-media.test.ts': [
    '^x264enc follows',
    'openh264enc follows',
    'vp8enc follows',
    'too slow for its',
  ],
  // The phase debian13 runs these four on both desktops.
  'streamer/test/window-fit.test.ts': ALL,
  'streamer/test/desktop.test.ts': ALL,
  'streamer/test/sound-servers.test.ts': ALL,
  'streamer/test/sources.test.ts': ALL,

  'e2e/local/bitrate.test.ts': ['line on another relay'],
  'e2e/local/fan-out.test.ts': ALL,
  'e2e/local/far.test.ts': ALL,
  'e2e/local/gpu-choice.test.ts': [
    'the terminal names',
    'gets no warning',
    'comes back',
    'a sandboxed room tries',
    'the doctor',
  ],
  'e2e/local/released-services.test.ts': ['upgraded in place'],
  'e2e/local/firefox.test.ts': [
    '^in Chromium',
    'let spectators watch',
    'blocks all video',
    'has not downloaded its H.264',
  ],
  'e2e/local/game.test.ts': ALL,
  'e2e/local/h265.test.ts': ['with 8 bits', "upstream's worker"],
  'e2e/local/lag.test.ts': ALL,
  'e2e/local/who-lags.test.ts': ALL,
  'e2e/local/launchers.test.ts': ['Heroic opens its window'],
  'e2e/local/loss.test.ts': ['after 3 s without any packet'],
  'e2e/local/page.test.ts': ['where the browser refuses to start', 'a dead way for media'],
  'e2e/local/parity.test.ts': ['lost probes'],
  'e2e/local/picture.test.ts': ALL,
  'e2e/local/pointer.test.ts': ALL,
  'e2e/local/proxies.test.ts': ['a proxy that is in the way', 'as Envoy does'],
  'e2e/local/renditions.test.ts': [
    'on the origin',
    'a WHEP player is measured',
    'whose line carries no rendition',
    '^nestri view',
    '^Firefox',
    'only receiver reports',
    'without a second',
  ],
  'e2e/local/screen.test.ts': ['a phone that is held', 'the window of nestri view'],
  'e2e/local/seat.test.ts': ['is in one tab of a person', 'also on a slow device'],
  'e2e/local/sound.test.ts': ['a tone is heard within'],
  'e2e/local/surround.test.ts': ['mixed down, in nestri view', 'gets the downmix', 'from PipeWire', 'viewers follow'],

  'e2e/library/access.test.ts': ['ends a session without input'],
  'e2e/library/example-controls.test.ts': ALL,
  'e2e/library/examples.test.ts': ALL,
  'e2e/library/game-start.test.ts': ALL,
  'e2e/library/graphics.test.ts': ALL,
  'e2e/library/firefox.test.ts': ALL,
  'e2e/library/journeys.test.ts': ALL,
  'e2e/library/changed-roms.test.ts': ALL,
  'local/test/backup.test.ts': ['larger disk', 'fits compressed'],
  'e2e/library/saved-games.test.ts': ALL,
  'packages/homes/test/large-saves.test.ts': ['145 MiB goes back', '600 MiB', '52,000'],
  'packages/homes/test/kill.test.ts': ['at every step'],
  'e2e/library/collections.test.ts': ALL,
  'e2e/library/large-collection.test.ts': ALL,
  'e2e/library/discovery.test.ts': ALL,
  'e2e/local/sound-only.test.ts': ['^nestri view'],
  'e2e/library/sign-in.test.ts': ['^Glewlwyd', '^oauth2-proxy'],

  'e2e/friends/idle.test.ts': ALL,
  'e2e/friends/library.test.ts': ['a public relay serves'],
  'e2e/friends/local-name.test.ts': ALL,
  'e2e/friends/other-systems.test.ts': ['^arch rolling', '^opensuse'],
  'e2e/friends/proxy.test.ts': ['a room plays below a path', 'a service waits for'],
  'e2e/friends/public-relay.test.ts': ['links survive restarts', 'is renewed during play', 'holds up under'],
  'e2e/friends/router.test.ts': ALL,
  'e2e/friends/unattended.test.ts': ALL,

  'e2e/gpu/moonlight.test.ts': ALL,
  'e2e/gpu/quick-start.test.ts': ['^vah264enc encodes'],

  'e2e/sandbox/files.test.ts': [
    'as root, each player keeps',
    'only with --confirm',
    'without layers',
    'a scratch home',
  ],
  'e2e/sandbox/private-homes.test.ts': ['private with', 'private as root'],
  'e2e/sandbox/moves.test.ts': ALL,
  'e2e/sandbox/real-saves.test.ts': ALL,
  'e2e/sandbox/labwc.test.ts': ALL,
  'e2e/sandbox/limits.test.ts': ['a game that was added later', 'fills the disk'],
  'e2e/sandbox/table.test.ts': ['as root, with'],

  'e2e/chart/portal.test.ts': ['while the API server is down'],
  'e2e/chart/rights.test.ts': ALL,
  'e2e/simulated/placement.test.ts': ['200 get all 200 GPUs'],
  'e2e/simulated/restore.test.ts': ['restored by apply', 'shuffled by seed', 'custom resources last'],
  'e2e/simulated/operator.test.ts': ['the third room on two GPUs', 'another replica takes over'],
  'tools/cluster/test/node/node.test.ts': ALL,
  'e2e/gpu-machine/av1.test.ts': ['svtav1enc'],
  'e2e/gpu-machine/play.test.ts': ALL,
  'e2e/nodes/relay.test.ts': ['deleting or upgrading'],
  'e2e/cluster/exposure.test.ts': ALL,
  'e2e/cluster/failures.test.ts': ALL,
  'e2e/cluster/gpu.test.ts': ALL,
  'e2e/cluster/install.test.ts': ALL,
  'e2e/cluster/mesh.test.ts': ALL,
  'e2e/cluster/security.test.ts': ALL,
  'e2e/cluster/uninstall.test.ts': ALL,
  'e2e/cluster/upgrade.test.ts': ALL,
  'e2e/cluster/wrong-input.test.ts': ALL,
}

/**
 * Whether CI runs any test of a file.
 * @param {string} file
 */
export function runsInCi(file) {
  return SLOW[file] !== ALL
}

/**
 * The options of `node --test` that leave out the slow tests of a file.
 * @param {string} file
 * @returns {string[]}
 */
export function skipOptions(file) {
  const titles = SLOW[file]
  return Array.isArray(titles) ? titles.map((title) => `--test-skip-pattern=${title}`) : []
}
