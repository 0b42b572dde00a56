import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'

test('a limit that is not a number of 0 or more is rejected', async () => {
  await expect(runDaemon({ limits: { drainMs: -1 } })).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    message: 'Options not accepted: limits.drainMs: must be a number, 0 or more',
  })
})
