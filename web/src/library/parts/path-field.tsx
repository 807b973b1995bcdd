// SPDX-License-Identifier: Apache-2.0
// A field for a path on the library's machine, which also searches the files that the library has found.

import type { ProgramList } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { Field } from './controls.tsx'

const MAX_SUGGESTIONS = 6

interface PathFieldProps {
  label: string
  /** What the files are, in the singular. */
  thing: string
  found: { value?: ProgramList; problem?: string }
  /** Whether the other files stay listed once one is chosen. */
  keepsOthers?: boolean
  value: string
  onChange: (path: string) => void
}

export function PathField(props: PathFieldProps): VNode {
  const { label, found, value, onChange } = props
  return (
    <>
      <Field
        required={!props.keepsOthers}
        isLiteral
        label={label}
        placeholder="Search, or type its path"
        value={value}
        onChange={onChange}
      />
      {found.value === undefined ? (
        <p role="status">{found.problem ?? 'Searching…'}</p>
      ) : (
        <Suggestions {...props} list={found.value} />
      )}
    </>
  )
}

function Suggestions({
  list,
  thing,
  keepsOthers,
  value,
  onChange,
}: PathFieldProps & { list: ProgramList }): VNode | null {
  const text = keepsOthers && list.paths.includes(value) ? '' : value.trim().toLowerCase()
  const matches = list.paths.filter((path) => path.toLowerCase().includes(text))
  if (matches.length === 0)
    return text.includes('/') ? null : (
      <p role="status">
        No {text && 'such '}
        {thing} was found in {list.folders.join(', ')}.
      </p>
    )
  return (
    <>
      <div class="options programs" role="group" aria-label={`Found ${thing}s`}>
        {matches.slice(0, MAX_SUGGESTIONS).map((path) => (
          <button key={path} type="button" class="tab" aria-pressed={path === value} onClick={() => onChange(path)}>
            <bdi>{path.slice(path.lastIndexOf('/') + 1)}</bdi>
            <small>{path.slice(0, path.lastIndexOf('/'))}</small>
          </button>
        ))}
      </div>
      {(matches.length > MAX_SUGGESTIONS || !list.isComplete) && (
        <p>There may be more. Type a name, or the whole path.</p>
      )}
    </>
  )
}
