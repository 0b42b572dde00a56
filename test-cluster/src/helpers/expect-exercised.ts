import { expect, inject, onTestFinished } from 'vitest'

declare module 'vitest' {
  interface ProvidedContext {
    isGate?: boolean
  }
  interface TaskMeta {
    shortfalls?: string[]
  }
}

/**
 * Expects that the test has met a situation at least `least` times, where chance or the speed of the machine decides that. A lower
 * count says nothing about the product, so `npm run test:release` only reports it. In other runs, the test fails at its end.
 */
export function expectExercised(what: string, count: number, least: number): void {
  if (count >= least) return
  const shortfall = `${count} ${what}, instead of at least ${least}`
  if (inject('isGate')) onTestFinished(({ task }) => void (task.meta.shortfalls ??= []).push(shortfall))
  else expect.soft(count, `Too little exercised: ${what}`).toBeGreaterThanOrEqual(least)
}
