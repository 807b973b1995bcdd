// SPDX-License-Identifier: Apache-2.0
// A reporter for node:test that tells each test that has ended as a JSON text in a line of its own, for whoever runs tests on
// another machine.

const STDERR_LINES = 40

function errorText({ cause, message = 'it failed', exitCode, signal }, stderr) {
  // A file whose process died has only "test failed" as its error.
  const crash = (signal ?? exitCode) === undefined ? [] : [`its process ended with ${signal ?? exitCode}`, ...stderr]
  return [String(cause?.stack ?? cause ?? message), ...crash].join('\n')
}

/** What there is to say of a test; undefined for a file or a suite, which says nothing beside its tests unless it fails. */
function resultOf({ type, data: { name, file, skip, todo, details = {} } }, stderr) {
  const isHolder = details.type === 'suite' || name === file
  if (isHolder && type === 'test:pass') return undefined
  return {
    name,
    skipped: (skip ?? todo) !== undefined,
    error: type === 'test:pass' ? undefined : errorText(details.error ?? {}, stderr),
    ms: Math.round(details.duration_ms ?? 0),
  }
}

export default async function* report(events) {
  let stderr = []
  for await (const event of events) {
    if (event.type === 'test:stderr') stderr = [...stderr, event.data.message.trimEnd()].slice(-STDERR_LINES)
    const result = event.type === 'test:pass' || event.type === 'test:fail' ? resultOf(event, stderr) : undefined
    if (result !== undefined) yield `${JSON.stringify(result)}\n`
  }
}
