// A store rejects a signature that is 5 minutes off its own clock. Two members whose clocks differ by that much would each take the other
// for unreachable, and accept writes alone. So their requests are signed with the store's time. A process has one clock, so all its clients
// share these differences.

/** Smaller differences need no correction. */
const toleranceMs = 60_000

/** By the UUID of the store. */
const aheadMsOfStores = new Map<string, number>()

export function noteStoreClock(storeUuid: string, aheadMs: number): void {
  if (Math.abs(aheadMs) <= toleranceMs) aheadMsOfStores.delete(storeUuid)
  else aheadMsOfStores.set(storeUuid, Math.round(aheadMs))
}

/** In ms since 1970. */
export function signingTimeFor(storeUuid: string | undefined): number {
  return Date.now() + (aheadMsOfStores.get(storeUuid ?? '') ?? 0)
}
