import { onTestFinished } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Store, type StoreOptions } from '../../src/index.js'

/** Emptied volumes are removed at once, unless a test says otherwise. */
const usual = { reserveBytes: 0, compactGraceMs: 0 }

/** A store on a directory of its own (or the one given) that uses the whole disk and is closed when the test ends. */
export async function openStore(options: Partial<StoreOptions> = {}): Promise<Store> {
  const store = await Store.open({ ...usual, ...options, path: options.path ?? temporaryDirectory() })
  onTestFinished(() => store.close())
  return store
}
