// SPDX-License-Identifier: Apache-2.0
// A reporter for node:test that prints each finished test as one line of JSON, for tests that run on another machine.

function errorText({ cause, message = 'it failed' }) {
  return String(cause?.stack ?? cause ?? message)
}

/** The result of a test; undefined for a file or a suite that has passed. */
function resultOf({ type, data: { name, file, skip, todo, details = {} } }) {
  const isHolder = details.type === 'suite' || name === file
  if (isHolder && type === 'test:pass') return undefined
  return {
    name,
    skipped: (skip ?? todo) !== undefined,
    error: type === 'test:pass' ? undefined : errorText(details.error ?? {}),
    ms: Math.round(details.duration_ms ?? 0),
  }
}

export default async function* report(events) {
  for await (const event of events) {
    const result = event.type === 'test:pass' || event.type === 'test:fail' ? resultOf(event) : undefined
    if (result !== undefined) yield `${JSON.stringify(result)}\n`
  }
}
