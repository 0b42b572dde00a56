import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

const blobs = new Map([
  ['pets/cat.jpg', Buffer.from('cat')],
  ['pets', Buffer.from('beside a folder')],
  ['../out "x",\\ ü\u{1F600}', Buffer.from('o')],
  ['y'.repeat(300), Buffer.from('long')],
  ['film.mp4', Buffer.alloc(3_000_001, 'film')],
])

const taken = Date.parse('2019-05-04T03:02:01.234Z')

async function makeStore(): Promise<string> {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  for (const [name, data] of blobs)
    await store.put(name, data, { contentType: 'image/x-own', version: BigInt(taken) << 16n })
  await store.close()
  return path
}

async function expectAll(directory: string, contentType?: string): Promise<void> {
  const store = await openStore({ path: directory, readOnly: true })
  const names: string[] = []
  for await (const { info } of store.scan()) names.push(info.name)
  if (contentType !== undefined) {
    for (const name of names) expect((await store.head(name))?.contentType).toBe(contentType)
  }
  expect(names.sort()).toEqual([...blobs.keys()].sort())
  for (const [name, data] of blobs) {
    const blob = await store.get(name)
    expect(blob?.data.equals(data)).toBe(true)
    expect(blob?.info.modifiedAtMs).toBe(taken)
  }
}

test('what was exported to files is imported under its old names', async () => {
  const folder = temporaryDirectory()
  expect((await backpack(['export', await makeStore(), folder])).code).toBe(0)
  const directory = temporaryDirectory()
  const imported = await backpack(['import', '--store', folder, directory, '--verify'])
  expect(imported).toMatchObject({ code: 0, stdout: expect.stringContaining('Imported 5 blobs') as string })
  await expectAll(directory)
})

test('a file and an exported blob of one name are never mixed up', async () => {
  const folder = temporaryDirectory()
  fs.mkdirSync(join(folder, 'pets'))
  fs.writeFileSync(join(folder, 'pets', 'cat.jpg'), 'my own')
  const later = new Date(Date.now() + 3_600_000)
  fs.utimesSync(join(folder, 'pets', 'cat.jpg'), later, later)
  const exported = await backpack(['export', await makeStore(), folder])
  expect(exported.code).toBe(0)
  const directory = temporaryDirectory()
  const imported = await backpack(['import', '--store', folder, directory])
  expect(imported.stderr).toContain('the blob pets/cat.jpg was exported to it, but there is another file')
  expect(imported.code).toBe(1)
  const store = await openStore({ path: directory, readOnly: true })
  expect((await store.get('pets/cat.jpg'))?.data.toString()).toBe('my own')
})

test('a file of JSON lines is imported, also with a prefix; damage is reported', async () => {
  const file = join(temporaryDirectory(), 'all.ndjson')
  expect((await backpack(['export', await makeStore(), file, '--format', 'ndjson'])).code).toBe(0)
  const directory = temporaryDirectory()
  expect(await backpack(['import', '--store', file, directory, '--verify'])).toMatchObject({
    code: 0,
    stderr: '',
  })
  await expectAll(directory, 'image/x-own')

  const text = fs.readFileSync(file, 'latin1')
  // A different first byte, and truncated.
  fs.writeFileSync(file, text.replace('"dataBase64":"Y', '"dataBase64":"Z').slice(0, -10), 'latin1')
  const damaged = await backpack(['import', '--store', file, temporaryDirectory(), '--prefix', 'old/'])
  expect(damaged.stderr).toContain('failed: line 1: The data in the file is not what was exported')
  expect(damaged.stderr).toContain('failed: line 5: it is not a complete line of an export')
  expect(damaged.stdout).toContain('Imported 3 blobs')
  expect(damaged.code).toBe(1)

  const [first, second = '', ...others] = text.split('\n')
  fs.writeFileSync(file, [first, second.slice(0, 30), ...others].join('\n'), 'latin1')
  const cut = await backpack(['import', '--store', file, temporaryDirectory()])
  expect(cut.stderr).toContain('failed: line 2: it is not a complete line of an export')
  expect(cut.stdout).toMatch(/^Imported 4 blobs .*, 1 failed/)
})

test('blobs that cannot be written are named, the others are exported, and the cursor stays before them', async () => {
  const [store, folder] = [await makeStore(), temporaryDirectory()]
  const obstacle = join(folder, '.backpack-export', 'escaped')
  fs.mkdirSync(join(folder, '.backpack-export'))
  fs.writeFileSync(obstacle, '')
  const { code, stderr } = await backpack(['export', store, folder])
  expect(stderr).toContain('failed: pets: ')
  expect(stderr).toContain('3 blobs could not be exported')
  expect(code).toBe(1)
  expect(fs.existsSync(join(folder, 'film.mp4'))).toBe(true)

  fs.rmSync(obstacle)
  const [, cursor = ''] = /--after (\S+)/.exec(stderr) ?? []
  expect((await backpack(['export', store, folder, '--after', cursor])).stderr).toContain('Exported 4 blobs')
})

test('an export saves another file that has the size and the time of a blob', async () => {
  const folder = temporaryDirectory()
  fs.mkdirSync(join(folder, 'pets'))
  fs.writeFileSync(join(folder, 'pets', 'cat.jpg'), 'own')
  fs.utimesSync(join(folder, 'pets', 'cat.jpg'), new Date(taken), new Date(taken))
  expect((await backpack(['export', await makeStore(), folder])).code).toBe(0)
  const aside = join(folder, '.backpack-export', 'replaced')
  const saved = fs
    .readdirSync(aside)
    .map((run) => fs.readFileSync(join(aside, run, 'pets', 'cat.jpg'), 'utf8'))
  expect(saved).toEqual(['own'])
})

test('an import into a store leaves hidden files out', async () => {
  const folder = temporaryDirectory()
  for (const name of ['.env', 'cat.jpg']) fs.writeFileSync(join(folder, name), name)
  const { stdout } = await backpack(['import', '--store', folder, temporaryDirectory(), '--json'])
  expect(JSON.parse(stdout)).toMatchObject({
    counts: { imported: 1, skipped: 1 },
    hiddenFiles: { examples: ['.env'], areLeftOut: true },
  })
})
