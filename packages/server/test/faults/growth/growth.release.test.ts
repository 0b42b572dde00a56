// @module-tag linux
import { compareSizes } from './compare-sizes.js'
import { stages } from './tasks.js'

const shape = {
  photos: 12_000,
  photoBytes: 4_200,
  movedRatio: 0.5,
  deletedRatio: 0.1,
  specialEvery: 50,
  volumeNeedles: 200,
  blockRecords: 1,
}

compareSizes(shape, stages)
