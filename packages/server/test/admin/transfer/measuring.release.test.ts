// The dimensions of photos that reach a server by an import, or from an origin.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { startedCommand } from '../../start/started.js'
import { EventReceiver } from '../event-receiver.js'
import { intact, serviceWith } from './mock-s3.js'

const jpegOf = (orientation: number) =>
  sharp({ create: { width: 30, height: 20, channels: 3, background: 'red' } })
    .withMetadata({ orientation })
    .jpeg()
    .toBuffer()
const [wide, turned] = [await jpegOf(1), await jpegOf(6)]

function folderWith(files: Record<string, Buffer | string>): string {
  const folder = temporaryDirectory()
  for (const [name, data] of Object.entries(files)) writeFileSync(join(folder, name), data)
  return folder
}

const configOf = (text: string) => [
  '--images-config',
  join(folderWith({ 'images.yaml': text }), 'images.yaml'),
]

async function serverWith(options: readonly string[], directory = join(temporaryDirectory(), 'data')) {
  const { url, stop } = await startedCommand([directory, ...options])
  const run = async (...words: string[]) => {
    const result = await runHosted('backpack', [...words, '--file', directory])
    expect(result.code, result.stdout + result.stderr).toBe(0)
    return result
  }
  const widthOf = async (path: string) => {
    const { status, headers } = await fetch(`${url}/${path}`, { method: 'HEAD' })
    expect(status, path).toBe(200)
    return headers.get('x-amz-meta-image-width')
  }
  const widthsOf = (...names: string[]) => Promise.all(names.map((name) => widthOf(`photos/${name}`)))
  const imported = async (source: string, ...more: string[]) => {
    const { stdout } = await run('import', source, 'photos', '--verify', '--json', ...more)
    return (JSON.parse(stdout) as { counts: { imported: number } }).counts.imported
  }
  return { directory, stop, run, widthsOf, imported }
}

test('an import measures like the last start, and an edited export loses its dimensions', async () => {
  const { directory, stop, run, widthsOf, imported } = await serverWith(['--presets', 'w=10'])
  const receiver = await EventReceiver.start()
  await receiver.subscribe(run, '--prefix', 'a.jpg')
  // More than may wait for the image processes of a server.
  const many = Array.from({ length: 250 }, (_, index) => `${index}.jpg`)
  const source = folderWith({
    ...Object.fromEntries(many.map((name) => [name, wide])),
    'a.jpg': wide,
    'large.jpg': Buffer.concat([turned, Buffer.alloc(2e6)]),
    'broken.jpg': 'text',
    'notes.txt': 'text',
  })
  const { stderr } = await run('import', source, 'photos')
  expect(stderr.match(/[\w.]+(?=: it has no dimensions)/g)).toEqual(['broken.jpg'])
  expect(await widthsOf('a.jpg', '249.jpg', 'large.jpg', 'broken.jpg')).toEqual(['30', '30', '20', null])
  await expect.poll(() => JSON.stringify(receiver.records)).toMatch(/image-width":"30"/i)
  expect(await imported(source)).toBe(0)

  await stop()
  expect(await imported(folderWith({ 'b.jpg': wide, 'c.jpg': wide }), '--prefix', 'stopped/', '--keep')).toBe(
    2,
  )
  const unmeasured = await serverWith(['--presets', 'w=10', ...configOf('describe: false')], directory)
  expect(await unmeasured.widthsOf('stopped/b.jpg')).toEqual(['30'])

  const exported = join(temporaryDirectory(), 'export')
  await run('export', 'photos', exported, '--prefix', 'stopped/')
  const edited = join(exported, 'stopped/b.jpg')
  const { size, atime, mtime } = statSync(edited)
  expect(turned).toHaveLength(size)
  writeFileSync(edited, turned)
  utimesSync(edited, atime, mtime)
  expect(await imported(exported, '--prefix', 'again/')).toBe(2)
  expect(await unmeasured.widthsOf('again/stopped/b.jpg', 'again/stopped/c.jpg')).toEqual([null, '30'])
})

test('the dimensions that a service claims are neither stored nor compared, by an import or from an origin', async () => {
  const { run, widthsOf, imported } = await serverWith(
    configOf('describe: true\nlimits: { workers: 1, workMs: 2m }'),
  )
  const headers = { 'x-amz-meta-image-width': '999' }
  const { args } = await serviceWith({
    'plain.jpg': intact(wide),
    'text.jpg': { ...intact(Buffer.from('text')), headers },
    'wrong.jpg': { ...intact(turned), headers },
  })
  const { stderr } = await run('import', 's3://old', 'photos', '--prefix', 'in/', ...args)
  expect(stderr).toContain('x-amz-meta-image-width (reserved for measurements)')
  expect(await widthsOf('in/plain.jpg', 'in/text.jpg', 'in/wrong.jpg')).toEqual(['30', null, '20'])
  expect(await imported('s3://old', '--prefix', 'in/', ...args)).toBe(0)

  await run('bucket', 'origin', 'photos', 's3://old', ...args)
  await expect.poll(() => widthsOf('plain.jpg', 'text.jpg', 'wrong.jpg')).toEqual(['30', null, '20'])
})
