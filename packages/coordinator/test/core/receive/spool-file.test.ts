import { once } from 'node:events'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import { guardSpool, prepareSpool, SpoolFile } from '../../../src/core/receive/spool-file.js'

test('a missing directory is created, and only the leftovers of a killed coordinator are removed from it', async () => {
  const directory = join(temporaryDirectory(), 'a/b')
  await prepareSpool(directory)
  writeFileSync(join(directory, `backpack-upload-${'0a'.repeat(12)}.spool`), 'left')
  writeFileSync(join(directory, 'backpack-upload-mine.spool'), 'kept')
  await prepareSpool(directory)
  expect(readdirSync(directory)).toEqual(['backpack-upload-mine.spool'])
})

test('a spool that is not a directory, or cannot be one, is refused at startup', async () => {
  const path = join(temporaryDirectory(), 'file')
  writeFileSync(path, '')
  for (const bad of [path, join(path, 'below'), '/proc/none']) {
    expect((await thrownBy(() => prepareSpool(bad))).code).toBe('SPOOL_FAILED')
  }
})

test('appended data is read from the beginning, any number of times', async () => {
  const directory = temporaryDirectory()
  const spool = new SpoolFile(directory, guardSpool(directory, 0))
  for (const part of ['one ', 'two ', 'three']) await spool.append(Buffer.from(part))
  expect(spool.sizeBytes).toBe(13)
  for (let reads = 0; reads < 2; reads++) expect((await contentOf(spool)).toString()).toBe('one two three')
  const given = spool.read()
  given.destroy()
  await once(given, 'close')
  expect((await spool.read().toArray()).length).toBe(1)
  await spool.close()
  expect((await thrownBy(() => spool.append(Buffer.from('late')))).code).toBe('SPOOL_FAILED')
})

test('a reader that follows a file gets the data so far, and the last bytes only when they are released', async () => {
  const directory = temporaryDirectory()
  const bytes = Buffer.alloc(1024 * 1024, 'abc')
  for (const end of ['letGo', 'cutOff', 'close'] as const) {
    const spool = new SpoolFile(directory, guardSpool(directory, 0))
    const followed: Buffer[] = []
    const reading = (async () => {
      for await (const part of spool.follow()) followed.push(part as Buffer)
    })()
    const failure = reading.then(
      () => undefined,
      (error: unknown) => error,
    )
    await spool.append(bytes.subarray(0, 300_000))
    await until(() => followed.length === 1, 'the first bytes come')
    await spool.append(bytes.subarray(300_000))
    await until(() => followed.length === 3, 'more bytes come')
    // Nothing is left to wait for but the end.
    expect((await contentOf(spool)).length).toBe(bytes.length)
    expect(followed).toHaveLength(3)
    await spool[end]()
    if (end === 'letGo') {
      expect(await failure).toBeUndefined()
      expect(Buffer.concat(followed).equals(bytes)).toBe(true)
      expect((await spool.follow().toArray()).length).toBeGreaterThan(0)
    } else {
      expect(await failure).toMatchObject({ code: 'LENGTH_MISMATCH' })
      expect(followed).toHaveLength(3)
    }
    await spool.close()
  }
})

test('chunks of all sizes stay in order', async () => {
  const directory = temporaryDirectory()
  const spool = new SpoolFile(directory, guardSpool(directory, 0))
  const sizes = [1, 16_383, 1, 16_384, 5, 16_385, 300_000, 7, 16_380]
  const parts = sizes.map((sizeBytes, at) => Buffer.alloc(sizeBytes, at + 1))
  for (const part of parts) {
    const given = Buffer.from(part)
    await spool.append(given)
    // The caller of append may reuse the bytes.
    given.fill(0)
  }
  const whole = Buffer.concat(parts)
  expect(spool.sizeBytes).toBe(whole.length)
  expect((await contentOf(spool)).equals(whole)).toBe(true)
  await spool.close()
})

test('a client that sends byte by byte causes few writes, and no file at first', async () => {
  const directory = temporaryDirectory()
  const space = guardSpool(directory, 0)
  const claim = vi.spyOn(space, 'claim')
  const spool = new SpoolFile(directory, space)
  for (let bytes = 0; bytes < 10_000; bytes++) await spool.append(Buffer.from('x'))
  expect(claim).not.toHaveBeenCalled()
  for (let bytes = 0; bytes < 30_000; bytes++) await spool.append(Buffer.from('x'))
  expect(claim.mock.calls.length).toBeLessThan(5)
  expect((await contentOf(spool)).length).toBe(40_000)
  await spool.close()
})

async function contentOf(spool: SpoolFile): Promise<Buffer> {
  return Buffer.concat((await spool.read().toArray()) as Buffer[])
}
