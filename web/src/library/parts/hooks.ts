// SPDX-License-Identifier: Apache-2.0
// State that several screens need.

import type { RefObject } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { explain, isPassing } from '../data/portal.ts'
import { portalNowMs } from '../data/store.ts'

const PAGE = 60
const RETRY_MS = 1_000

/** The portal's time, anew each second. */
export function useNowMs(): number {
  const [, setTick] = useState(0)
  useEffect(() => {
    const timer = setInterval(() => setTick((tick) => tick + 1), 1_000)
    return () => clearInterval(timer)
  }, [])
  return portalNowMs()
}

/** Asks once for each `key`, and again while the portal is away. */
export function useAnswer<T>(ask: () => Promise<T>, key: unknown): { value?: T; problem?: string } {
  const [answer, setAnswer] = useState<{ key?: unknown; value?: T; problem?: string }>({})
  useEffect(() => {
    let isWanted = true
    const run = (): void => {
      if (!isWanted) return
      ask().then(
        (value) => isWanted && setAnswer({ key, value }),
        (error: unknown) =>
          isPassing(error)
            ? setTimeout(run, RETRY_MS * (0.5 + Math.random()))
            : isWanted && setAnswer({ key, problem: explain(error) }),
      )
    }
    run()
    return () => void (isWanted = false)
  }, [key])
  return answer.key === key ? answer : {}
}

/** The beginning of a long list. It grows when the list's last element comes near the screen. */
export function useGrowing<T>(all: readonly T[], atLeast = 0): [T[], RefObject<HTMLUListElement | null>] {
  const [count, setCount] = useState(atLeast + PAGE)
  const list = useRef<HTMLUListElement>(null)
  useEffect(() => {
    const observer = new IntersectionObserver(
      (entries) => entries.some((one) => one.isIntersecting) && setCount(count + PAGE),
      { rootMargin: '100%' },
    )
    if (count < all.length && list.current?.lastElementChild) observer.observe(list.current.lastElementChild)
    return () => observer.disconnect()
  }, [count, all])
  return [all.slice(0, count), list]
}
