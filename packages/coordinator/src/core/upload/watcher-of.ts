import { bucketOfName } from '@backpack/cluster-model'
import type { CoreContext, UploadWatcher } from '../core-context.js'

/** For an upload under this stored name. */
export function watcherOf(
  { images, watch }: Pick<CoreContext, 'images' | 'watch'>,
  name: string,
): UploadWatcher | undefined {
  const presets = bucketOfName(watch.snapshot, name)?.presets
  if (presets === undefined || images.bucketWatcher === undefined) return images.watcher
  return presets.length > 0 || images.watcher !== undefined ? images.bucketWatcher : undefined
}
