// @module-tag linux
import { compareSizes } from './compare-sizes.js'

// Even the smaller site has more than a page of trash, and its moved photos fill a segment of the backup.
const shape = {
  photos: 4_000,
  photoBytes: 4_200,
  movedRatio: 0.5,
  deletedRatio: 0.3,
  specialEvery: 20,
  volumeNeedles: 200,
  blockRecords: 1,
}

// growth.release.test.ts also has the stages of restarts and erasure.
compareSizes(shape, ['untouched', 'serving', 'configuring'])
