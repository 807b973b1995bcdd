// SPDX-License-Identifier: Apache-2.0
// Buttons, links and fields. All of them work by gamepad, so there is no select, and numbers have buttons.

import type { ComponentChildren, VNode } from 'preact'
import { useId } from 'preact/hooks'
import { go } from '../data/store.ts'

const MAX_SEARCH_CHARS = 60

export interface Parent {
  children?: ComponentChildren
}

interface ButtonProps extends Parent {
  /** Without it, the button submits its form. */
  onClick?: () => void
  kind?: 'primary' | 'danger' | 'primary large' | 'large'
  /** For screen readers, if the text alone is ambiguous. */
  label?: string
  /** Takes the focus when its screen or dialog opens. */
  first?: boolean
}

export function Button({ onClick, kind, label, first, children }: ButtonProps): VNode {
  return (
    <button
      type={onClick ? 'button' : 'submit'}
      class={`button ${kind ?? ''}`}
      aria-label={label}
      data-first={first || undefined}
      onClick={onClick}
    >
      {children}
    </button>
  )
}

interface LinkProps extends Parent {
  href: string
  class: string
  isCurrent?: boolean
  first?: boolean
  /** Lets the focus return to it. */
  id?: string
}

export function Link({ href, isCurrent, first, ...rest }: LinkProps): VNode {
  const onClick = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    go(href)
  }
  return (
    <a
      {...rest}
      href={href}
      aria-current={isCurrent ? 'page' : undefined}
      data-first={first || undefined}
      onClick={onClick}
    />
  )
}

export function Form({ onSubmit, children }: Parent & { onSubmit: () => void }): VNode {
  const submit = (event: Event): void => {
    event.preventDefault()
    onSubmit()
  }
  return (
    <form class="stack" onSubmit={submit}>
      {children}
    </form>
  )
}

interface Input<T> {
  label: string
  value: T
  onChange: (value: T) => void
}

export function Field({
  label,
  value,
  onChange,
  isLiteral,
  ...rest
}: Input<string> & {
  /** A phone must not correct its capitals, dashes or quotes. */
  isLiteral?: boolean
  placeholder?: string
  maxLength?: number
  required?: boolean
  inputMode?: 'numeric'
  pattern?: string
}): VNode {
  return (
    <label class="field">
      <span>{label}</span>
      <input
        {...rest}
        {...(isLiteral && { autocapitalize: 'none', spellcheck: false })}
        type="text"
        autocomplete="off"
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  )
}

export function Search({ label, value, onChange }: Input<string>): VNode {
  return (
    <input
      type="search"
      aria-label={label}
      maxLength={MAX_SEARCH_CHARS}
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  )
}

export function Switch({ label, value, onChange }: Input<boolean>): VNode {
  return (
    <button type="button" role="switch" class="switch" aria-checked={value} onClick={() => onChange(!value)}>
      {label}
    </button>
  )
}

/** A filter that is on or off. */
export function Toggle({ label, value, onChange }: Input<boolean>): VNode {
  return (
    <button type="button" class="tab" aria-pressed={value} onClick={() => onChange(!value)}>
      {label}
    </button>
  )
}

/** A value that two buttons lower and raise. */
export function Steps({ label, text, onStep }: { label: string; text: string; onStep: (by: -1 | 1) => void }): VNode {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="stepper">
        <Button label={`Lower ${label.toLowerCase()}`} onClick={() => onStep(-1)}>
          −
        </Button>
        <output id={id}>{text}</output>
        <Button label={`Higher ${label.toLowerCase()}`} onClick={() => onStep(1)}>
          +
        </Button>
      </div>
    </div>
  )
}

/** `zero` says what 0 means. */
export function Stepper({
  label,
  value,
  onChange,
  step,
  max,
  zero,
}: Input<number> & { step: number; max: number; zero: string }): VNode {
  const id = useId()
  const set = (next: number): void => onChange(Math.max(0, Math.min(max, next || 0)))
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="stepper">
        <Button label={`Fewer ${label.toLowerCase()}`} onClick={() => set(value - step)}>
          −
        </Button>
        <input
          id={id}
          type="text"
          inputMode="numeric"
          placeholder={zero}
          value={value || ''}
          onInput={(event) => set(Number.parseInt(event.currentTarget.value, 10))}
        />
        <Button label={`More ${label.toLowerCase()}`} onClick={() => set(value + step)}>
          +
        </Button>
      </div>
    </div>
  )
}
