import type { Priority } from '@backpack/images'
import type { UploadedImage } from '../../core/index.js'

/** An upload takes its turn like a read. A half-closed connection does not count as gone, because the upload is still stored. */
export function priorityOfUpload({
  client = '',
  requester,
  sizeBytes,
}: Pick<UploadedImage, 'client' | 'requester' | 'sizeBytes'>): Priority {
  return {
    isUrgent: true,
    waiters: [{ client, isGone: () => requester?.hasLeft() === true }],
    originalBytes: sizeBytes,
  }
}
