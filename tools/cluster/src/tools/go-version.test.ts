// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseGo, compareVersions, firstProxy, goSetting, goVersionOf } from './go-version.ts'

test('versions are compared by their numbers', () => {
  assert.ok(compareVersions('1.9', '1.26') < 0)
  assert.ok(compareVersions('1.26.10', '1.26.8') > 0)
  assert.equal(compareVersions('1.26', '1.26.0'), 0)
})

test('a version is read from what go says of itself', () => {
  assert.equal(goVersionOf('go version go1.26.8 linux/amd64'), '1.26.8')
  assert.equal(goVersionOf('go version go1.19 linux/arm64'), '1.19')
  assert.equal(goVersionOf('go: command not found'), undefined)
})

test('a Go is used, told to fetch its successor, or replaced, by its age', () => {
  const said = (version: string): string => `go version go${version} linux/amd64`
  assert.equal(chooseGo(said('1.26.8'), '1.26.8'), 'use')
  assert.equal(chooseGo(said('1.27'), '1.26.8'), 'use')
  assert.equal(chooseGo(said('1.26.8-custom'), '1.26.8'), 'use')
  assert.equal(chooseGo(said('1.26.7'), '1.26.8'), 'switch')
  assert.equal(chooseGo(said('1.27rc1'), '1.27'), 'switch')
  assert.equal(chooseGo(said('1.21'), '1.26.8'), 'switch')
  assert.equal(chooseGo(said('1.19.8'), '1.26.8'), 'fetch')
  assert.equal(chooseGo('', '1.26.8'), 'fetch')
})

test('the proxy is the first of the list that speaks HTTP, else the public one', () => {
  assert.equal(firstProxy('https://proxy.example.org/go/,direct'), 'https://proxy.example.org/go')
  assert.equal(firstProxy('file:///srv/go|http://10.0.0.1:3000'), 'http://10.0.0.1:3000')
  assert.equal(firstProxy('direct'), 'https://proxy.golang.org')
  assert.equal(firstProxy(''), 'https://proxy.golang.org')
})

test("a setting is read from Go's own file", () => {
  const text = 'GOFLAGS=-buildvcs=false\nGOPROXY=https://a.example.org,direct\n'
  assert.equal(goSetting(text, 'GOPROXY'), 'https://a.example.org,direct')
  assert.equal(goSetting(text, 'GOSUMDB'), '')
})
