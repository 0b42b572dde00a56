import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keyVariables, startedCommand } from './started.js'

const warning = 'Bucket photos is public without an allow-list'

test.for([
  [['--public-read'], 'sizes: { thumb: w=100 }', true],
  [['--public-read'], 'widths: [400]', false],
  [[], '{}', false],
] as const)('with %o and "%s", the start message and doctor warn: %s', async ([args, config, warns]) => {
  const [directory, file] = [temporaryDirectory(), join(temporaryDirectory(), 'images.yaml')]
  writeFileSync(file, config)
  const { message } = await startedCommand([directory, ...args, '--images-config', file], keyVariables)
  const { stdout } = await runHosted('backpack-cluster', [
    'doctor',
    '--file',
    join(directory, 'cluster.json'),
  ])
  expect(stdout).toContain('write access')
  expect([message.includes(warning), stdout.includes(warning)]).toEqual([warns, warns])
})
