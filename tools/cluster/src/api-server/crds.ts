// SPDX-License-Identifier: Apache-2.0
// Brings CustomResourceDefinitions from a folder to a server, and waits until their resources can be used.

import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { waitFor } from '@nestri/runtime'
import { parseAllDocuments } from 'yaml'
import type { ApiServer } from './api-server.ts'

interface Definition {
  kind: string
  metadata: { name: string }
}

interface DefinitionStatus {
  spec?: { group: string; names: { plural: string }; versions: { name: string; served: boolean }[] }
  status?: { conditions?: { type: string; status: string; message?: string }[] }
}

const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const ESTABLISHED_WITHIN_MS = 30_000

/**
 * Applies every CustomResourceDefinition of a folder's YAML files and waits until each is established.
 * @returns their names, such as `nestrirooms.nestri.io`
 * @throws Error with the server's words for one that it refuses
 */
export async function applyCrds(server: ApiServer, folder: string): Promise<string[]> {
  const files = (await readdir(folder)).filter((file) => /\.ya?ml$/.test(file)).sort()
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')))
  const definitions = texts
    .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as Definition | null))
    .filter((definition) => definition?.kind === 'CustomResourceDefinition')
    .filter((definition) => definition !== null)
  const names = definitions.map(({ metadata }) => metadata.name)
  for (const definition of definitions) {
    const { name } = definition.metadata
    const { status, text } = await server.request('PATCH', `${CRDS}/${name}?fieldManager=nestri-setup&force=true`, {
      body: definition,
      contentType: 'application/apply-patch+yaml',
    })
    if (status >= 300) throw new Error(`the API server refuses ${name} (${status}): ${text}`)
  }
  await Promise.all(names.map((name) => waitEstablished(server, name)))
  return names
}

/**
 * Waits until the resources of a CustomResourceDefinition can be used, or its names are refused.
 * @throws DeadlineError, or Error with the reason of the refusal
 */
export async function waitEstablished(server: ApiServer, name: string): Promise<void> {
  await waitFor(
    async () => {
      const { json } = await server.request<DefinitionStatus>('GET', `${CRDS}/${name}`)
      const conditions = json.status?.conditions ?? []
      const refused = conditions.find(({ type, status }) => type === 'NamesAccepted' && status === 'False')
      if (refused !== undefined) throw new Error(`the names of ${name} are refused: ${refused.message ?? ''}`)
      if (!conditions.some(({ type, status }) => type === 'Established' && status === 'True')) return false
      return await isServed(server, json.spec)
    },
    { what: `${name} being established`, deadlineMs: ESTABLISHED_WITHIN_MS },
  )
}

/** Established is promised a moment before the server answers for the resource. */
async function isServed(server: ApiServer, spec: DefinitionStatus['spec']): Promise<boolean> {
  const served = spec?.versions.filter((version) => version.served) ?? []
  const answers = await Promise.all(
    served.map(({ name }) => server.request('GET', `/apis/${spec?.group}/${name}/${spec?.names.plural}?limit=1`)),
  )
  return answers.every(({ status }) => status === 200)
}
