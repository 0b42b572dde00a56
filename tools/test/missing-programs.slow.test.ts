import { expect, test } from 'vitest'
import { run } from '../setup/commands.mjs'
import { findTool } from '../setup/workspace.mjs'
import { programsWithout } from './install/program-path.js'

test('where Redis cannot be installed, a run skips its files, says how to enable them and succeeds', async () => {
  const withRedis = 'packages/store/test/engine/key-map/redis-marker.test.ts'
  const args = ['run', withRedis, 'packages/protocol/test/headers/http-date.test.ts']
  const env = { PATH: programsWithout(/^(redis-server|apt-get)$/), NO_COLOR: '1' }
  const { exitCode, output } = await run(findTool('vitest'), args, { env })
  expect(output).toContain(`could not be installed:\n  ${withRedis} (redis)\n`)
  expect(output).toContain('sudo apt-get install --no-install-recommends redis-server\n')
  expect(output).toMatch(/^Total time: .*\n[1-9]\d* passed, 0 failed$/m)
  expect(output).toMatch(
    /Stage: quick\n.*In total.*\n\| +[\d.]+ s +[\d.]+ s +0 {2}packages\/protocol\/test\//,
  )
  expect(exitCode).toBe(0)
})
