// SPDX-License-Identifier: Apache-2.0
// The surroundings of the commands: the only file of this package that reads process.env.

/** How its user calls a command of this package: by npm in a clone, by `nestri` where that is installed. */
export function callOf(command: 'up' | 'down', options = ''): string {
  if (process.env['npm_lifecycle_event'] === 'nestri') return `nestri ${command}${options}`
  return `npm run ${command}${options === '' ? '' : ` --${options}`}`
}

/** PATH, or ''. */
export function pathOfUser(): string {
  return process.env['PATH'] ?? ''
}
