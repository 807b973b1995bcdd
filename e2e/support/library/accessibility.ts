// SPDX-License-Identifier: Apache-2.0
// Checks a page against WCAG 2.2 AA with axe-core.

import axe from 'axe-core'
import type { Page } from 'playwright-core'

/** One line for each element that breaks a rule. */
export async function accessibilityProblems(page: Page, rules: axe.RuleObject = {}): Promise<string[]> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source)
  return await page.evaluate(checkBetweenTransitions, rules)
}

/** Runs in the page. A fading element has any contrast, and a timer may start to fade the bars during the check. */
async function checkBetweenTransitions(rules: axe.RuleObject): Promise<string[]> {
  const runOnly = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']
  const isInTransition = (): boolean => document.getAnimations().some((one) => one instanceof CSSTransition)
  for (let attempt = 1; ; attempt++) {
    while (isInTransition()) await new Promise(requestAnimationFrame)
    const started: Event[] = []
    addEventListener('transitionrun', (event) => started.push(event), { once: true })
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run({ runOnly, rules })
    const wasSteady = started.length === 0 && !isInTransition()
    if (violations.length === 0 || wasSteady || attempt === 3)
      return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`))
  }
}
