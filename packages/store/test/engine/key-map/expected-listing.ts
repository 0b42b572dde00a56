// What a store should hold, name by name, and a check of every way to read it.
import { expect } from 'vitest'
import { StoreError, type Store } from '../../../src/index.js'

const waitMsMax = 20_000
const lookupsAtOnce = 50

/** Name → text of its blob; 'deleted' names map to undefined. */
export type Listing = Map<string, string | undefined>

/** The store returns exactly this, by name and in a scan. */
export async function expectListing(store: Store, listing: Listing): Promise<void> {
  const results: Listing = new Map()
  const names = [...listing.keys()]
  for (let at = 0; at < names.length; at += lookupsAtOnce) {
    await Promise.all(
      names
        .slice(at, at + lookupsAtOnce)
        .map(async (name) => results.set(name, await responseOf(store, name))),
    )
  }
  expect(results).toEqual(listing)
  const scanned: string[] = []
  for await (const { info } of store.scan()) scanned.push(info.name)
  const live = [...listing].filter(([, text]) => text !== undefined).map(([name]) => name)
  expect(scanned.sort()).toEqual(live.sort())
}

async function responseOf(store: Store, name: string): Promise<string | undefined> {
  const blob = await whenReachable(() => store.openBlob(name))
  if (blob === undefined) expect.fail(`${JSON.stringify(name)} is not known`)
  return blob.deleted ? undefined : (await whenReachable(() => store.get(name)))?.data.toString()
}

/** The result, as soon as the key map is reachable; any other rejection fails the test. */
export async function whenReachable<T>(operation: () => Promise<T>): Promise<T> {
  const deadlineMs = Date.now() + waitMsMax
  while (true) {
    try {
      return await operation()
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'KEY_MAP_AWAY' || Date.now() > deadlineMs)
        throw error
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
  }
}

export async function put(store: Store, listing: Listing, name: string, text: string): Promise<void> {
  await whenReachable(() => store.put(name, Buffer.from(text)))
  listing.set(name, text)
}

export async function remove(store: Store, listing: Listing, name: string): Promise<void> {
  await whenReachable(() => store.delete(name))
  listing.set(name, undefined)
}
