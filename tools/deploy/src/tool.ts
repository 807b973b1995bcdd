// SPDX-License-Identifier: Apache-2.0
// kubectl and helm as their users call them, pointed at one cluster.

import { spawn } from 'node:child_process'
import { ClusterError } from '@nestri/cluster'

/** How one call is made. */
export interface CallOptions {
  /** Written to standard input. */
  input?: string
  /** In ms (default 120 000). */
  timeoutMs?: number
  signal?: AbortSignal
}

/** What a call left. */
export interface CallResult {
  /** 0 = it ended well; 124 = it took too long. */
  status: number
  stdout: string
  stderr: string
}

const WITHIN_MS = 120_000
const TOOK_TOO_LONG = 124

/** A program that talks to one cluster. */
export class Tool {
  readonly #program: string
  readonly #kubeconfig: string

  /**
   * @param program path, or a name that is looked for in PATH
   * @param kubeconfig path
   */
  constructor(program: string, kubeconfig: string) {
    this.#program = program
    this.#kubeconfig = kubeconfig
  }

  /** Calls it and returns how it ended. */
  async call(args: readonly string[], { input, timeoutMs = WITHIN_MS, signal }: CallOptions = {}): Promise<CallResult> {
    signal?.throwIfAborted()
    const child = spawn(this.#program, ['--kubeconfig', this.#kubeconfig, ...args], { stdio: 'pipe' })
    let stdout = ''
    let stderr = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text
    })
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text
    })
    // What ends before it has read everything says so by its status.
    child.stdin.on('error', () => undefined)
    child.stdin.end(input ?? '')
    let late = false
    const end = (): void => void child.kill('SIGTERM')
    const timer = setTimeout(() => {
      late = true
      end()
    }, timeoutMs)
    signal?.addEventListener('abort', end, { once: true })
    const status = await new Promise<number>((resolve) => {
      child.on('error', (error) => {
        stderr += error.message
        resolve(127)
      })
      child.on('close', (code) => resolve(code ?? 1))
    })
    clearTimeout(timer)
    signal?.removeEventListener('abort', end)
    signal?.throwIfAborted()
    if (late) stderr += `\nit was ended after ${timeoutMs / 1000} s`
    return { status: late ? TOOK_TOO_LONG : status, stdout, stderr }
  }

  /**
   * Calls it and returns its standard output without the last line end.
   * @throws {ClusterError} with its words when it fails
   */
  async run(args: readonly string[], options: CallOptions = {}): Promise<string> {
    const { status, stdout, stderr } = await this.call(args, options)
    if (status === 0) return stdout.trimEnd()
    const output = (stderr.trim() || stdout.trim()).split('\n').slice(-12).join('\n')
    const name = this.#program.split('/').at(-1) ?? this.#program
    throw new ClusterError(
      `${name} ${args.slice(0, 4).join(' ')} ended with ${status}: ${output}`,
      `The cluster is the one of ${this.#kubeconfig}.`,
    )
  }
}

/** The parts of an object that every kind has. */
export interface AnyObject {
  apiVersion?: string
  kind?: string
  metadata: {
    name: string
    namespace?: string
    uid?: string
    generation?: number
    labels?: Record<string, string>
    annotations?: Record<string, string>
    creationTimestamp?: string
    deletionTimestamp?: string
  }
}

/** kubectl. */
export class Kubectl extends Tool {
  /**
   * One object, or undefined where there is none.
   * @param what kind and name, such as `nr` and `doom`, or one word `nr/doom`
   */
  async get<T extends object = AnyObject>(
    namespace: string,
    what: readonly string[],
    options: CallOptions = {},
  ): Promise<T | undefined> {
    const args = ['get', '-n', namespace, ...what, '-o', 'json', '--ignore-not-found']
    const text = await this.run(args, options)
    return text === '' ? undefined : (JSON.parse(text) as T)
  }

  /** The objects of a list. */
  async list<T extends object = AnyObject>(namespace: string, what: readonly string[]): Promise<T[]> {
    const text = await this.run(['get', '-n', namespace, ...what, '-o', 'json'])
    return (JSON.parse(text) as { items: T[] }).items
  }

  /** Applies YAML or JSON text. */
  async apply(namespace: string, text: string, options: CallOptions = {}): Promise<string> {
    return await this.run(['apply', '-n', namespace, '-f', '-'], { ...options, input: text })
  }

  /** Applies objects. */
  async applyObjects(namespace: string, ...objects: readonly object[]): Promise<string> {
    return await this.apply(namespace, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }))
  }

  /** The values of a Secret as text; undefined where there is none. */
  async secret(namespace: string, name: string): Promise<Record<string, string> | undefined> {
    const secret = await this.get<{ data?: Record<string, string> }>(namespace, ['secret', name])
    if (secret === undefined) return undefined
    const pairs = Object.entries(secret.data ?? {})
    return Object.fromEntries(pairs.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]))
  }
}
