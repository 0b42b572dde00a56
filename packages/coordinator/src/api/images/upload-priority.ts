import { type Priority, type SharedPhoto, withoutMark } from '@backpack/images'
import type { ImageConfig } from './config.js'
import type { UploadedImage } from '../../core/index.js'

/** An upload takes its turn like a read. A half-closed connection does not count as gone, because the upload is still stored. */
export function priorityOfUpload({
  name,
  client = '',
  requester,
  sizeBytes,
}: Pick<UploadedImage, 'name' | 'client' | 'requester' | 'sizeBytes'>): Priority {
  return {
    kind: 'upload',
    photoId: name,
    waiters: [{ client, isGone: () => requester?.hasLeft() === true }],
    originalBytes: sizeBytes,
  }
}

/** Lets the presets use the pixels that the upload's job decodes. */
export function photoOfUpload(
  { name }: Pick<UploadedImage, 'name'>,
  { presets }: ImageConfig,
): SharedPhoto | undefined {
  return name === undefined ? undefined : { id: name, upcoming: presets.map(withoutMark) }
}
