// Fills three quarters of a heap of 128 MiB, and prints the share that the memory check sees.
import { oldGeneration } from '../src/watch-limits.js'

const kept = Array.from({ length: 96 }, () => Array.from({ length: 2 ** 17 }, () => 0.5))
// The first collection can leave objects in the young generation.
gc?.()
gc?.()
const { usedBytes, limitBytes } = oldGeneration()
console.log(JSON.stringify({ ratio: usedBytes / limitBytes, kept: kept.length }))
