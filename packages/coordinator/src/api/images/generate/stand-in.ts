// The objects of a bucket in the order of their names.
import { Readable } from 'node:stream'
import type { Core, CoreBucket, Photo } from '../../../core/index.js'
import { findCurrent } from './photo-variants.js'

export type ScanItem = { readonly cursor: string } & (
  | { readonly kind: 'object'; readonly photo: Photo; open(): Readable }
  | { readonly kind: 'lost'; readonly name: string; readonly reason: string }
  | { readonly kind: 'progress' }
)

export async function* scanObjects(
  core: Core,
  bucket: CoreBucket,
  { prefix, cursor }: { prefix: string; cursor: string | undefined; signal: AbortSignal },
): AsyncGenerator<ScanItem> {
  let after = cursor
  do {
    const page = await bucket.list({ prefix, after })
    for (const { name } of page.photos) {
      const original = await findCurrent(core, bucket.storedName(name))
      if (original === undefined) continue
      const { open } = original
      const read = async function* () {
        yield* (await open()) as Readable
      }
      yield {
        kind: 'object',
        cursor: name,
        photo: { ...original.photo, name },
        open: () => Readable.from(read()),
      }
    }
    after = page.next
  } while (after !== undefined)
}
