// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Holds the lists of our kinds in documents and examples against crds/.

import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { root } from './setup/paths.mjs'

/** @typedef {{kind: string, plural: string, shortNames: string[]}} Names */

/** @param {string} file */
function read(file) {
  return readFileSync(join(root, file), 'utf8')
}

/** @param {(names: Names) => string | undefined} nameOf */
function ofEachKind(nameOf) {
  const definitions = globSync('crds/*.yaml', { cwd: root }).map(
    (file) => /** @type {{spec: {names: Names}}} */ (parse(read(file))),
  )
  return new Set(definitions.map(({ spec }) => nameOf(spec.names)))
}

const KINDS = ofEachKind(({ kind }) => kind)

test('Flux and Argo CD have a health rule for each kind', () => {
  const flux = /** @type {{spec: {healthCheckExprs: {kind: string}[]}}} */ (parse(read('examples/gitops/flux.yaml')))
  assert.deepEqual(new Set(flux.spec.healthCheckExprs.map(({ kind }) => kind)), KINDS)
  const argo = /** @type {{data: object}} */ (parse(read('examples/gitops/argocd-cm.yaml')))
  assert.deepEqual(
    new Set(Object.keys(argo.data)),
    ofEachKind(({ kind }) => `resource.customizations.health.nestri.io_${kind}`),
  )
})

test('the glossary names each kind', () => {
  assert.deepEqual(new Set(read('docs/glossary.md').match(/\bNestri[A-Z][a-z]+/g)), KINDS)
})

test('the uninstall command deletes each kind, and collections before their games', () => {
  const names = /kubectl\s+delete\s+(\S+)\s+--all\s+-A/.exec(read('docs/operations.md'))?.[1]?.split(',') ?? []
  assert.deepEqual(
    new Set(names),
    ofEachKind(({ shortNames }) => shortNames[0]),
  )
  assert.ok(names.indexOf('ncol') < names.indexOf('ng'))
})

test("the chart's notes delete each definition", () => {
  const names = /kubectl delete crd (.*)/.exec(read('charts/nestri/templates/NOTES.txt'))?.[1]?.split(' ')
  assert.deepEqual(
    new Set(names),
    ofEachKind(({ plural }) => `${plural}.nestri.io`),
  )
})
