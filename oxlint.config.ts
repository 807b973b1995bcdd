// SPDX-License-Identifier: Apache-2.0
// The linter's rules. IMPORTS says which workspaces and which confined npm packages each folder may import.

import { defineConfig } from 'oxlint'
import { EXEMPT } from './scripts/checks/exempt.mjs'

/** npm packages that only one folder may import. */
const CONFINED = {
  mediasoup: { group: ['mediasoup', 'mediasoup/*'], message: 'Only relay/src/sfu imports mediasoup.' },
  libp2p: {
    group: ['libp2p', 'libp2p/*', '@libp2p/*', '@chainsafe/libp2p-*'],
    message: 'Only relay/src/mesh imports libp2p.',
  },
  kubernetes: { group: ['@kubernetes/*', 'undici'], message: 'Only operator/src/kube imports the Kubernetes client.' },
}
type Confined = keyof typeof CONFINED

const BASE = ['protocol', 'runtime']
/** What the operator and the launcher are made of. */
const HOSTING = [...BASE, 'roms', 'room', 'homes', 'collections', 'portal']
/** Every workspace that is not a program. Only cli/ imports programs, and only bench/ imports e2e/. */
const LIBRARIES = [
  ...BASE,
  'command-line',
  'roms',
  'viewer',
  'room',
  'homes',
  'collections',
  'native',
  'portal',
  'cluster',
  'deploy',
  'gpu-drivers',
  'testing',
]

/** Files, the workspaces that they may import, and the confined packages that they may import. The last match counts. */
const IMPORTS: [files: string, ours: string[], others?: Confined[]][] = [
  ['packages/{protocol,runtime}/**', []],
  ['packages/{roms,viewer}/**', ['protocol']],
  ['packages/{room,homes,collections,native}/**', [...BASE, 'roms']],
  ['streamer/**', [...BASE, 'roms', 'command-line', 'homes', 'native']],
  ['streamer/test/**', [...BASE, 'roms', 'command-line', 'homes', 'native', 'gpu-drivers', 'testing']],
  ['view/**', [...BASE, 'viewer', 'command-line', 'native', 'room']],
  ['gateway/**', [...BASE, 'viewer', 'native', 'room']],
  ['portal/**', [...BASE, 'roms', 'room']],
  ['portal/**/*.test.ts', [...BASE, 'roms', 'room', 'homes']],
  ['cli/test/**', [...HOSTING, 'command-line', 'operator', 'cluster']],
  ['cli/src/**', [...HOSTING, 'command-line', 'local']],
  ['cli/src/cluster/**', [...HOSTING, 'command-line', 'operator']],
  ['cli/{bin,command-line}/**', []],
  ['local/src/**', [...HOSTING, 'command-line']],
  ['operator/src/**', HOSTING],
  ['operator/src/kube/**', ['runtime'], ['kubernetes']],
  ['operator/test/**', [...HOSTING, 'viewer', 'cluster'], ['kubernetes']],
  ['relay/src/**', BASE],
  ['relay/src/**/*.test.ts', [...BASE, 'testing']],
  ['relay/src/sfu/**', BASE, ['mediasoup']],
  ['relay/test/**', [...BASE, 'cluster', 'testing'], ['mediasoup']],
  ['relay/src/mesh/**', BASE, ['libp2p']],
  ['web/**', ['protocol', 'roms', 'viewer']],
  ['bench/**', [...LIBRARIES, 'e2e']],
  ['tools/cluster/**', ['runtime'], ['kubernetes']],
  ['tools/gpu-drivers/**', []],
  ['tools/testing/**', BASE],
  ['tools/deploy/**', ['command-line', 'runtime', 'cluster']],
]

function allowOnly(ours: readonly string[], others: readonly string[]): ['error', object] {
  const workspaces = {
    group: ['@nestri/**', ...ours.flatMap((name) => [`!@nestri/${name}`, `!@nestri/${name}/**`])],
    message: `This folder may import ${ours.length === 0 ? 'no workspace' : `only ${ours.join(', ')}`}.`,
  }
  const confined = Object.entries(CONFINED).filter(([name]) => !others.includes(name))
  const folders = { group: ['**/e2e/**', '**/bench/**'], message: 'No folder reaches into e2e/ or bench/ by a path.' }
  const addons = { group: ['**/*.node'], message: 'Only packages/native loads addons.' }
  const environment = {
    name: 'node:process',
    importNames: ['env'],
    message: 'Only config.ts files read the environment.',
  }
  return [
    'error',
    { paths: [environment], patterns: [workspaces, folders, addons, ...confined.map(([, pattern]) => pattern)] },
  ]
}

export default defineConfig({
  plugins: ['typescript', 'import', 'node', 'unicorn', 'oxc', 'promise'],
  categories: { correctness: 'error' },
  env: { node: true, es2025: true },
  ignorePatterns: ['**/*.gen.ts', '**/dist/**', '**/dist-new/**', '**/build/**'],
  rules: {
    'typescript/no-floating-promises': [
      'error',
      {
        allowForKnownSafeCalls: [{ from: 'package', package: 'node:test', name: ['test', 'it', 'describe', 'suite'] }],
      },
    ],
    'typescript/no-misused-promises': 'error',
    'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    'typescript/await-thenable': 'error',
    'typescript/only-throw-error': 'error',
    'typescript/prefer-promise-reject-errors': 'error',
    'typescript/consistent-type-imports': 'error',
    eqeqeq: ['error', 'always', { null: 'ignore' }],
    'unicorn/no-useless-spread': 'off',
    'typescript/no-misused-spread': 'off',
    // It refuses `void (await call())`, with which an arrow function says that it returns nothing.
    'typescript/no-meaningless-void-operator': 'off',
    'prefer-const': 'error',
    'no-var': 'error',
    'typescript/no-unsafe-argument': 'error',
    'typescript/no-unsafe-assignment': 'error',
    'typescript/no-unsafe-call': 'error',
    'typescript/no-unsafe-member-access': 'error',
    'typescript/no-unsafe-return': 'error',
    'typescript/no-unsafe-enum-comparison': 'error',
    'typescript/no-explicit-any': 'error',
    'typescript/no-non-null-assertion': 'error',
    'import/no-cycle': 'error',
    'import/no-default-export': 'error',
    'node/no-process-env': 'error',
    'no-restricted-properties': [
      'error',
      {
        property: 'createDirectTransport',
        message: 'A DirectTransport hands packets to JavaScript; media and input go from worker to worker.',
      },
    ],
    'max-lines': ['error', { max: 400 }],
    complexity: ['error', { max: 15, variant: 'modified' }],
    'max-lines-per-function': ['error', { max: 60, skipComments: false }],
    'no-restricted-imports': allowOnly(LIBRARIES, []),
  },
  overrides: [
    ...IMPORTS.map(([files, ours, others = []]) => ({
      files: [files],
      rules: { 'no-restricted-imports': allowOnly(ours, others) },
    })),
    // Viewers without a WebRTC path get their media from JavaScript (ADR 74).
    { files: ['relay/src/sfu/{media-taps,socket-media}.ts'], rules: { 'no-restricted-properties': 'off' } },
    { files: ['**/config.ts', 'scripts/**', 'cli/bin/**'], rules: { 'node/no-process-env': 'off' } },
    {
      files: EXEMPT.filter((file) => /^(scripts|images|cli)\/.*\.mjs$/.test(file)),
      rules: {
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-assignment': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
        'typescript/no-floating-promises': 'off',
        'typescript/no-misused-promises': 'off',
        'typescript/only-throw-error': 'off',
        'typescript/restrict-template-expressions': 'off',
      },
    },
    {
      files: ['**/vite.config.ts', 'oxlint.config.ts', 'scripts/test/{reporter,lines-reporter}.mjs'],
      rules: { 'import/no-default-export': 'off' },
    },
    {
      files: ['**/*.test.ts', '**/test/**', 'e2e/**'],
      rules: { 'max-lines-per-function': 'off', 'node/no-process-env': 'off' },
    },
  ],
})
