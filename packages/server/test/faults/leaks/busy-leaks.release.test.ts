// This setup takes longer than all of leaks.release.test.ts, so it runs beside them.
// @module-tag linux
import { expect, test } from 'vitest'
import { findLeaks, type Stage } from './find-leaks.js'
import { background, requests } from './requests.js'

const repetitions = Math.min(2_000, Number(process.env['BACKPACK_LEAK_REPETITIONS'] ?? Infinity))
const stages: Stage[] = [
  { kinds: { jobs: background.jobs }, repetitions },
  // Under this load, unused parts wait for their removal, up to waitingMax in parts-maintenance.ts.
  { kinds: requests, repetitions, clients: 32, bounded: /\{bucket,name,uploadId\}/ },
]

// It can take more than an hour while four other files share two cores with it.
test('nothing leaks in a busy server', { timeout: 120 * 60_000 }, async () => {
  expect(await findLeaks({ isBusy: true }, stages)).toEqual({})
})
