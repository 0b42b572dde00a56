// A store whose history can be read both ways: from its change index, and by a scan.
import type { HistoryEnd, HistoryQuery, NameHistory } from '@backpack/store-client'
import { expect, vi } from 'vitest'
import { StoreChanges } from '../../src/changes/store-changes.js'
import { IndexLog } from '../../src/engine/volume/index-log.js'
import type { Store, StoreOptions } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'

export const scope = '-/b/photos/'

export async function untilIndexed(store: Store): Promise<void> {
  store.history.prepare()
  await expect.poll(async () => (await store.stats()).changeIndex?.state, { interval: 10 }).toBe('ready')
}

export async function openIndexed(options: Partial<StoreOptions> = {}): Promise<Store> {
  const store = await openStore({ durability: 'os', ...options })
  await untilIndexed(store)
  return store
}

/** Reads all pages. The hints are left out, because they have the time of the reading. */
export async function historyOf(store: Store, query: Partial<HistoryQuery> = {}) {
  const names: NameHistory[] = []
  let end: HistoryEnd | undefined
  do {
    const whole = {
      prefix: scope,
      sinceMs: 0,
      bytesMax: 2 ** 24,
      countsOlder: true,
      ...query,
      after: end?.next,
    }
    let text = ''
    for await (const lines of store.history.page(whole, new AbortController().signal)) text += String(lines)
    const parsed = text
      .trimEnd()
      .split('\n')
      .map(
        (line) => JSON.parse(line, (key, value: unknown) => (key === 'hint' ? undefined : value)) as unknown,
      )
    end = parsed.pop() as HistoryEnd
    names.push(...(parsed as NameHistory[]))
  } while (end.next !== undefined)
  return { names, older: end.older, omittedUntilMs: end.omittedUntilMs }
}

export async function byScan<Result>(work: () => Promise<Result>): Promise<Result> {
  const spy = vi.spyOn(StoreChanges.prototype, 'ask').mockResolvedValue(undefined)
  return work().finally(() => spy.mockRestore())
}

/** Fails if the work reads an index log in this process. */
export async function byIndex<Result>(work: () => Promise<Result>): Promise<Result> {
  const spy = vi.spyOn(IndexLog.prototype, 'pieces')
  try {
    const result = await work()
    expect(spy).not.toHaveBeenCalled()
    return result
  } finally {
    spy.mockRestore()
  }
}

/** Runs the comparison with the index logs. Returns false if the index has failed it. */
export async function passesCheck(store: Store): Promise<boolean> {
  const spy = vi.spyOn(StoreChanges.prototype, 'ask')
  await store.deletedVersions('any')
  const changes = spy.mock.contexts[0] as StoreChanges
  spy.mockRestore()
  while (true) {
    const step = await changes.ask({ kind: 'check' })
    if (step?.isDone !== false) return step !== undefined
  }
}
