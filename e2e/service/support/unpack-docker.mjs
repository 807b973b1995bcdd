// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Unpacks Debian 13's Docker, Buildx and Compose with their libraries into the folder that is its argument. Debian 12 has
// neither Buildx nor Compose 2.

import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { sourcesFor } from '../../../scripts/setup/debootstrap.mjs'
import { usePrivateApt } from '../../../scripts/test/private-apt.mjs'

const PACKAGES = ['docker.io', 'docker-cli', 'docker-buildx', 'docker-compose']
const [tree] = process.argv.slice(2)
if (tree === undefined) throw new Error('name the folder to unpack into')
const sources = await sourcesFor('trixie')
const apt = usePrivateApt({ after: (remove) => process.on('exit', remove) }, () => sources)
execFileSync('apt-get', ['-qq', 'update'])
execFileSync('apt-get', ['-qq', 'install', '--no-remove', '--no-install-recommends', '--download-only', ...PACKAGES])
mkdirSync(tree, { recursive: true })
for (const file of globSync(join(apt, 'cache/archives/*.deb'))) execFileSync('dpkg-deb', ['--extract', file, tree])
// The package's installation script would make these links.
for (const name of ['iptables', 'ip6tables']) symlinkSync(`${name}-nft`, join(tree, 'usr/sbin', name))
