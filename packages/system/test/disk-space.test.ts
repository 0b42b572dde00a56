// @module-tag linux
import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { spaceOf, unitBytesOf } from '../src/disk-space.js'

it('the size of a disk is what df says', async () => {
  const [, line = ''] = execFileSync('df', ['-P', '-B1', '/']).toString().split('\n')
  expect((await spaceOf('/')).totalBytes).toBe(Number(line.split(/\s+/)[1]))
})

it('the unit of the block counts comes from the system, and is guessed for what does not exist', async () => {
  expect(await unitBytesOf('/', 1)).toBe(Number(execFileSync('stat', ['-f', '-c', '%S', '/'])))
  expect(await unitBytesOf('/none', 123)).toBe(123)
})
