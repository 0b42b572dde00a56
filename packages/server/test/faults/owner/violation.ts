import { setTimeout as sleep } from 'node:timers/promises'

/** For what happens in the background. Only a failure takes this long. */
const patienceMs = Number(process.env['BACKPACK_MODEL_PATIENCE_MS'] ?? 120_000)

/** The message begins with the rule that was broken. */
export class Violation extends Error {}

/** Describes what is wrong at this moment, or returns undefined. */
export type FindFault = () => Promise<string | undefined> | string | undefined

/** Throws the fault as a Violation if it lasts. */
export async function eventually(findFault: FindFault): Promise<void> {
  const deadlineMs = performance.now() + patienceMs
  for (let pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, 1_000)) {
    const fault = await findFault()
    if (fault === undefined) return
    if (performance.now() > deadlineMs) throw new Violation(fault)
    await sleep(pauseMs)
  }
}
