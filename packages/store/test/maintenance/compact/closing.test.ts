// A throttled compaction does not delay closing the store.
import { expect, test } from 'vitest'
import { halfDeletedStore } from '../../helpers/half-deleted-store.js'
import { openStore } from '../../helpers/open-store.js'

test('closing the store stops a compaction that is waiting on the throttle', async () => {
  const store = await openStore({ path: await halfDeletedStore() })
  let hasMoved: () => void
  const moved = new Promise<void>((resolve) => (hasMoved = resolve))
  const compacting = store.compact({ bytesPerSecondMax: 1, onProgress: () => hasMoved() })
  const ended = expect(compacting).rejects.toMatchObject({ code: 'STORE_CLOSED' })
  await moved
  await store.close()
  await ended
})
