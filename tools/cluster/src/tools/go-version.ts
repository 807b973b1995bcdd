// SPDX-License-Identifier: Apache-2.0
// Which Go builds the tools, and where one comes from when the machine has none. Pure.

/** What is fetched when there is no Go that is new enough. No go.mod of tools/cluster/modules may ask for a newer one. */
export const GO_VERSION = '1.27.5'

/** Checksums (h1, as in Go's checksum database) of the toolchains' zips, by Node's name of the processor. */
export const TOOLCHAINS: Readonly<Record<string, { goArch: string; h1: string }>> = {
  x64: { goArch: 'amd64', h1: 'h1:sPYjVmg/vHAi/rEghTfQ5CSKqd8QbAv6L5gH4KGPkms=' },
  arm64: { goArch: 'arm64', h1: 'h1:xqtd9UKflCdYzddKKf91/hK230lMTqlPHPimV/aLMlw=' },
}

const DEFAULT_PROXY = 'https://proxy.golang.org'

/** What to do with the Go that was found: use it, let it fetch its successor (since 1.21), or fetch one ourselves. */
export type GoChoice = 'use' | 'switch' | 'fetch'

/** Decides from the output of `go version`, '' where there is no Go. */
export function chooseGo(found: string, wanted: string = GO_VERSION): GoChoice {
  const version = goVersionOf(found)
  if (version === undefined) return 'fetch'
  if (compareVersions(version, wanted) >= 0) return 'use'
  return compareVersions(version, '1.21') >= 0 ? 'switch' : 'fetch'
}

/** `1.26.8` of `go version go1.26.8 linux/amd64`; undefined for anything else. A release candidate counts as older. */
export function goVersionOf(output: string): string | undefined {
  const match = /\bgo(\d+(?:\.\d+)*)((?:rc|beta)\d+)?/.exec(output)
  if (match === null) return undefined
  const [, version = '', candidate] = match
  return candidate === undefined ? version : `${version}.-1`
}

/** Negative, zero or positive, as for sorting. Missing parts count as 0. */
export function compareVersions(left: string, right: string): number {
  const [a, b] = [left, right].map((version) => version.split('.').map(Number))
  for (let index = 0; index < Math.max(a?.length ?? 0, b?.length ?? 0); index += 1) {
    const difference = (a?.[index] ?? 0) - (b?.[index] ?? 0)
    if (difference !== 0) return difference
  }
  return 0
}

/** A variable in the text of Go's own settings file (`go env -w`); '' where it is not set. */
export function goSetting(text: string, name: string): string {
  const line = text.split('\n').find((one) => one.startsWith(`${name}=`))
  return line?.slice(name.length + 1).trim() ?? ''
}

/** The first proxy of a GOPROXY list that can be asked by HTTP, without a slash at the end. */
export function firstProxy(list: string): string {
  const first = list
    .split(/[,|]/)
    .map((entry) => entry.trim())
    .find((entry) => /^https?:\/\//.test(entry))
  return (first ?? DEFAULT_PROXY).replace(/\/+$/, '')
}

/** The module version that holds a toolchain. */
export function toolchainVersion(goArch: string): string {
  return `v0.0.1-go${GO_VERSION}.linux-${goArch}`
}
