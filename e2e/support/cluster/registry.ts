// SPDX-License-Identifier: Apache-2.0
// A container registry that this machine pushes to and a cluster's node pulls from, under one name.

import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Cluster } from '@nestri/cluster'
import { freePorts, waitFor } from '@nestri/runtime'
import { startProgram } from '@nestri/testing'

export interface Registry extends AsyncDisposable {
  host: string
  /** Lets buildah and Podman push to it without TLS. */
  env: Record<string, string>
}

/** containerd and Docker accept plain HTTP only on loopback. So machine and node each get a server, on the same files. */
export async function openRegistry(cluster: Cluster): Promise<Registry> {
  await using stack = new AsyncDisposableStack()
  const { path } = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-registry-')))
  const host = `127.0.0.1:${await freePorts()}`
  const [serverFile, clientFile] = [join(path, 'config.yml'), join(path, 'registries.conf')]
  const storage = { filesystem: { rootdirectory: join(path, 'data') } }
  await writeFile(serverFile, JSON.stringify({ version: 0.1, storage, http: { addr: host } }))
  await writeFile(clientFile, `[[registry]]\nlocation = "${host}"\ninsecure = true\n`)
  for (const pid of [process.pid, await cluster.initPid()]) {
    const args = [`--net=/proc/${pid}/ns/net`, 'docker-registry', 'serve', serverFile]
    const { lines } = stack.use(startProgram({ name: 'registry', command: 'nsenter', args }))
    await waitFor(() => lines.some((line) => line.includes('listening on')), {
      what: 'the registry',
      deadlineMs: 20_000,
    })
  }
  const opened = stack.move()
  return {
    host,
    env: { CONTAINERS_REGISTRIES_CONF: clientFile },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}
