// SPDX-License-Identifier: Apache-2.0
// Buttons, links and fields. All of them work by gamepad, so there is no select, and numbers have buttons.

import type { ComponentChildren, VNode } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Question } from '../../room/visit.ts'
import { go } from '../data/store.ts'
import { numberProblem, type NumberRules, textProblem, wholeNumber } from './field-problems.ts'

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

export function Answers({ question }: { question: Question }): VNode {
  return (
    <>
      {question.answers.map(({ label, onChoose }, at) => (
        <Button key={label} {...(at === 0 && { kind: 'primary' })} onClick={onChoose}>
          {label}
        </Button>
      ))}
    </>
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

interface CheckedProps {
  id: string
  placeholder?: string
  inputMode?: 'numeric'
  value: string
  onChange: (text: string) => void
  /** Unless it is empty, the form cannot be submitted. */
  problem: string
}

function CheckedInput({ problem, onChange, ...rest }: CheckedProps): VNode {
  const ref = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => ref.current?.setCustomValidity(problem), [problem])
  return (
    <input
      {...rest}
      ref={ref}
      type="text"
      autocomplete="off"
      aria-invalid={problem !== ''}
      aria-describedby={problem === '' ? undefined : `${rest.id}-problem`}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  )
}

/** The browser's own bubble appears only at a submit, and TVs may have none. */
function Labelled({ id, label, problem, children }: Parent & { id: string; label: string; problem: string }): VNode {
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children}
      {problem !== '' && (
        <p id={`${id}-problem`} class="field-problem" role="alert">
          {problem}
        </p>
      )}
    </div>
  )
}

/** A text that is longer than `maxLength` is refused, and not cut off. */
export function Field({
  label,
  isLiteral,
  maxLength = Infinity,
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
  const field = { id: useId(), problem: textProblem(rest.value, rest.required === true, maxLength) }
  return (
    <Labelled {...field} label={label}>
      <CheckedInput {...rest} {...field} {...(isLiteral && { autocapitalize: 'none', spellcheck: false })} />
    </Labelled>
  )
}

/** A `Field` of several lines. */
export function TextArea({ label, value, onChange, maxLength }: Input<string> & { maxLength: number }): VNode {
  const field = { id: useId(), problem: textProblem(value, false, maxLength) }
  const ref = useRef<HTMLTextAreaElement>(null)
  useLayoutEffect(() => ref.current?.setCustomValidity(field.problem), [field.problem])
  return (
    <Labelled {...field} label={label}>
      <textarea
        ref={ref}
        id={field.id}
        rows={3}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </Labelled>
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

/** A whole number. Any other text stays in the field with the reason, and `onChange` is not called for it. */
export function Stepper({
  label,
  value,
  onChange,
  step,
  ...rules
}: Input<number> & NumberRules & { step: number }): VNode {
  const [typed, setTyped] = useState<string>()
  const text = typed ?? String(value || '')
  const field = { id: useId(), problem: numberProblem(text, rules) }
  const type = (next: string): void => {
    setTyped(next)
    if (numberProblem(next, rules) === '') onChange(wholeNumber(next) ?? 0)
  }
  const stepBy = (by: number): void => {
    setTyped(undefined)
    onChange(Math.max(0, Math.min(rules.max, (wholeNumber(text) ?? value) + by)))
  }
  return (
    <Labelled {...field} label={label}>
      <div class="stepper">
        <Button label={`Fewer ${label.toLowerCase()}`} onClick={() => stepBy(-step)}>
          −
        </Button>
        <CheckedInput {...field} inputMode="numeric" placeholder={rules.zero} value={text} onChange={type} />
        <Button label={`More ${label.toLowerCase()}`} onClick={() => stepBy(step)}>
          +
        </Button>
      </div>
    </Labelled>
  )
}
