import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

function folderWith(...names: string[]): string {
  const folder = temporaryDirectory()
  for (const name of names) {
    fs.mkdirSync(join(folder, name, '..'), { recursive: true })
    fs.writeFileSync(join(folder, name), 'photo')
  }
  return folder
}

test('two folders of photos are refused with the commands that import both', async () => {
  const parent = temporaryDirectory()
  for (const year of ['2022', '2023']) {
    fs.mkdirSync(join(parent, year))
    fs.writeFileSync(join(parent, year, `${year}.png`), 'photo')
  }
  const folders = [join(parent, '2022'), join(parent, '2023')]
  const { code, stdout, stderr } = await backpack(['import', '--store', ...folders])
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  expect(fs.readdirSync(join(parent, '2023'))).toEqual(['2023.png'])
  const commands = [...stderr.matchAll(/^backpack (import .*)$/gm)].map(([, command = '']) => command)
  expect(commands).toHaveLength(2)
  const directory = join(parent, 'store')
  for (const command of commands) {
    const args = command.split(' ').map((word) => (word === './photos-store' ? directory : word))
    expect((await backpack(args)).code).toBe(0)
  }
  expect((await backpack(['list', directory])).stdout).toBe('2022/2022.png\n2023/2023.png\n')
})

test('the data directory of a server is not taken for a folder of photos', async () => {
  const { code, stderr } = await backpack([
    'import',
    '--store',
    folderWith('a.png'),
    folderWith('cluster.json'),
  ])
  expect([code, stderr]).toEqual([1, expect.stringMatching(/backpack import \S+ BUCKET --file/)])
})

test('a dry run of a compaction leaves a store in its former format', async () => {
  const path = temporaryDirectory()
  await backpack(['import', '--store', folderWith('a.png'), path])
  const file = join(path, 'store.json')
  const former = JSON.stringify({
    ...(JSON.parse(fs.readFileSync(file, 'utf8')) as object),
    formatVersion: 2,
  })
  fs.writeFileSync(file, former)
  expect((await backpack(['compact', path, '--dry-run'])).code).toBe(0)
  expect(fs.readFileSync(file, 'utf8')).toBe(former)
})

test('a store is not imported as photos, and a single file leaves no store behind', async () => {
  const directory = temporaryDirectory()
  await (await openStore({ path: directory })).close()
  const photos = folderWith('a.png')
  const swapped = await backpack(['import', '--store', directory, photos])
  expect(swapped.stderr).toContain(`${directory} is a store`)
  expect(swapped.stderr).toContain(`backpack import ${photos} ${directory}`)
  expect(swapped.code).toBe(1)
  expect(fs.readdirSync(photos)).toEqual(['a.png'])
  const empty = temporaryDirectory()
  const file = await backpack(['import', '--store', join(photos, 'a.png'), empty])
  expect(file.stderr).toContain('not a directory')
  expect(file.code).toBe(1)
  expect(fs.readdirSync(empty)).toEqual([])
})

test.each(['serve', 'import'])('%s creates no store in a folder of photos', async (name) => {
  const rest = name === 'serve' ? ['--port', '0'] : ['--store', temporaryDirectory()]
  // A store would empty a folder called incoming.
  for (const photo of ['a.png', 'incoming/a.png', 'volumes/1.pdf']) {
    const photos = folderWith(photo)
    const { code, stderr } = await backpack([name, ...rest, photos])
    expect(stderr).toContain(`has other files in it, such as ${photo}`)
    expect(stderr).toContain('backpack import')
    expect(code).toBe(1)
    expect(fs.readdirSync(photos)).toEqual([photo.split('/')[0]])
    expect(fs.existsSync(join(photos, photo))).toBe(true)
  }
})

test('a new disk, a home directory and a store without its store.json are opened', async () => {
  const disk = folderWith('.bashrc', 'volumes/.keep')
  fs.mkdirSync(join(disk, 'lost+found'))
  const store = await openStore({ path: disk })
  await store.put('large', Buffer.alloc(2_000_000))
  await store.close()
  fs.rmSync(join(disk, 'store.json'))
  fs.writeFileSync(join(disk, 'incoming', '7.part'), 'half')
  fs.writeFileSync(join(disk, 'retired.json'), '{"retired":{}}')
  fs.writeFileSync(join(disk, 'hold.json'), '{"untilMs":0}')
  fs.writeFileSync(join(disk, 'erase.json'), '{"eraseAfterMs":86400000}')
  fs.writeFileSync(join(disk, 'deaths.json'), '{"diedAtMs":{}}')
  const again = await openStore({ path: disk })
  expect((await again.head('large'))?.sizeBytes).toBe(2_000_000)
})
