// @module-tag linux
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import {
  DirectorySource,
  escapedSegments,
  findWitness,
  listLine,
  listPath,
  openOrigin,
  type SourceEntry,
  type SourceItem,
  type SourceOptions,
} from '../../src/index.js'
import { railsPathOf } from '../../src/sources/rails-layout.js'

/** Each character of a path or of a file is one byte. */
type Files = Record<string, string | { link: string }>

const seed = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)
const { signal } = new AbortController()
const jpeg = '\xff\xd8\xff\xe0'
const bytes = (text: string) => Buffer.from(text, 'latin1')
const utf8 = (text: string) => Buffer.from(text).toString('latin1')

afterEach(() => void vi.restoreAllMocks())

function write(root: string, files: Files): string {
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(bytes(dirname(join(root, path))), { recursive: true })
    if (typeof content === 'string') fs.writeFileSync(bytes(join(root, path)), bytes(content))
    else fs.symlinkSync(content.link, bytes(join(root, path)))
  }
  return root
}

function exportTo(root: string, name: string, isEscaped: boolean): void {
  const info = {
    name,
    sizeBytes: 1,
    contentType: 'image/x-listed',
    version: 1n,
    checksum: 0,
    modifiedAtMs: 0,
  }
  fs.mkdirSync(dirname(join(root, listPath)), { recursive: true })
  if (isEscaped) write(root, { [escapedSegments(name).join('/')]: `escaped ${utf8(name)}` })
  const line = listLine(
    { ...info, headers: { 'cache-control': 'private' }, expiresAtMs: undefined },
    isEscaped ? 'odd' : undefined,
  )
  fs.appendFileSync(join(root, listPath), `${line}\n`)
}

async function all(entries: AsyncIterable<SourceEntry>): Promise<SourceEntry[]> {
  const found = []
  for await (const entry of entries) found.push(entry)
  return found
}

async function originOf(files: Files, options: SourceOptions = {}) {
  const root = write(join(temporaryDirectory(), 'old'), files)
  const origin = await openOrigin({ source: root, witness: await findWitness(root, options), options })
  onTestFinished(() => origin.close())
  const listing = async () =>
    Object.fromEntries(
      (await all(origin.entries(signal))).map((entry) => [
        entry.origin,
        entry.kind === 'item' ? `as ${entry.name}` : entry.cause,
      ]),
    )
  return { root, origin, listing, find: (name: string) => origin.find(name, signal) }
}

async function contentOf(item: SourceItem | undefined) {
  return item && { ...item, requireReadable: undefined, open: (await buffer(item.open())).toString('latin1') }
}

test('a lookup finds exactly what an origin lists and an import stores, under every option', async () => {
  // Shift JIS has ≒ as both 81 e0 and 87 90.
  const segment = fc.constantFrom(
    'ab',
    'Ab',
    '.h',
    'a\\b',
    '\xe4',
    utf8('ä'),
    '\x81\xe0',
    '\x87\x90',
    utf8('≒'),
    utf8('\ufffd'),
  )
  const kind = fc.constantFrom(
    'text',
    'image',
    'image',
    'rails',
    'rails',
    'listed',
    'escaped',
    'file link',
    'folder link',
    'cycle',
  )
  const files = fc.array(fc.tuple(fc.array(segment, { maxLength: 2 }), segment, kind), {
    minLength: 14,
    maxLength: 18,
  })
  const anyOptions = fc.record({
    prefix: fc.constantFrom('', 'media/', '.p-'),
    followLinks: fc.boolean(),
    nameEncoding: fc.constantFrom(undefined, 'latin1', 'shift_jis'),
    excludeHidden: fc.boolean(),
    hiddenImages: fc.boolean(),
    layout: fc.constantFrom(undefined, undefined, 'rails' as const),
  })
  const outside = write(temporaryDirectory(), { 'ab.f': jpeg })
  const causes = new Set<string>()
  const property = fc.property(files, anyOptions, async (wanted, options) => {
    const root = temporaryDirectory()
    const links: Record<string, string> = {
      'file link': join(outside, 'ab.f'),
      'folder link': outside,
      cycle: root,
    }
    const created = new Set<string>()
    const probes = new Set([listPath])
    for (const [at, [folders, last, how]] of wanted.entries()) {
      const link = links[how]
      const key = [...folders, `${last}.${link === undefined ? 'f' : at}`].join('/')
      const path = how === 'rails' ? railsPathOf(`abcd${key}`) : key
      const text = bytes(path).toString()
      const escaped = at % 2 === 0 ? text : `/${text}`
      if (how === 'escaped') exportTo(root, escaped, true)
      else write(root, { [path]: link === undefined ? `${how === 'text' ? '' : jpeg}${at}` : { link } })
      if (how === 'listed') exportTo(root, text, false)
      if (how === 'listed' || how === 'escaped') created.add(listPath)
      created.add(how === 'escaped' ? escapedSegments(escaped).join('/') : path)
      for (const probe of [text, `${text}/ab.f`, `/${text}`, text.replace('\ufffd', '\ud800')])
        probes.add(probe)
    }
    const origin = await openOrigin({ source: root, options })
    onTestFinished(() => origin.close())
    const imported = await all(new DirectorySource(root, options).entries())
    const outline = (entries: SourceEntry[]) => entries.map((entry) => [entry.kind, entry.origin, entry.name])
    expect(outline(await all(origin.entries(signal)))).toEqual(outline(imported))
    expect(imported).toHaveLength(created.size)
    for (const entry of imported) {
      if (entry.kind === 'rejection') causes.add(entry.cause)
      else expect(await contentOf(await origin.find(entry.name, signal))).toEqual(await contentOf(entry))
    }
    const names = imported.flatMap((entry) => (entry.kind === 'item' ? entry.name : []))
    const asked = [...new Set([...names, ...[...probes, ...created].map((probe) => options.prefix + probe)])]
    const answers = await Promise.all(asked.map((name) => origin.has(name, signal)))
    expect(asked.filter((_, at) => answers[at])).toEqual(names)
  })
  await fc.assert(property, { seed, numRuns: seed === 1 ? 25 : 100, endOnFailure: true })
  expect([...causes].sort()).toEqual([
    'broken-link',
    'hidden',
    'hidden-image',
    'layout',
    'link',
    'name-clash',
    'name-encoding',
  ])
})

test('the layout of Rails gives its keys, and types that no browser would run', async () => {
  const files = {
    '.keep': '',
    'ab/cd/abcdef': jpeg,
    'ab/cd/other': jpeg,
    'im/g/img/a': '<svg >',
    'va/ri/variants/abcdef/1': jpeg,
  }
  const { listing, find } = await originOf(files, { layout: 'rails' })
  expect(Object.values(await listing())).toEqual([
    'hidden',
    'as abcdef',
    'layout',
    'as img/a',
    'as variants/abcdef/1',
  ])
  expect(await find('abcdef')).toMatchObject({ contentType: 'image/jpeg' })
  expect(await find('img/a')).toMatchObject({ contentType: undefined })
  expect(await find('ab/cd/abcdef')).toBeUndefined()
})

test('a link has a name only if it stands for one file', async () => {
  const { origin } = await originOf(
    { 'a/b': '', file: { link: 'a/b' }, folder: { link: 'a' } },
    { prefix: 'p/' },
  )
  expect((await all(origin.entries(signal))).map(({ name }) => name)).toEqual(['p/a/b', 'p/file', undefined])
})

test('a link to a disk that is not mounted does not read as missing, but a cycle does', async () => {
  const links = {
    dangling: { link: '../none' },
    empty: { link: temporaryDirectory() },
    loop: { link: 'loop' },
    up: { link: '.' },
  }
  const { listing, find } = await originOf({ a: '', ...links }, { followLinks: true })
  expect(Object.values(await listing())).toEqual(['as a', ...Object.keys(links).map(() => 'broken-link')])
  for (const name of ['dangling', 'dangling/a', 'empty/a'])
    await expect(find(name)).rejects.toThrow('mounted')
  for (const name of ['loop', 'up/a']) expect(await find(name)).toBeUndefined()
})

test('what cannot be read counts as hidden only if its name shows that it has no images', async () => {
  const { listing } = await originOf({
    a: '',
    '._a.jpg': 'text',
    '.image': jpeg,
    '.htpasswd': 'x',
    '.closed': jpeg,
    '.closed.d/a': jpeg,
    'lost+found/1': jpeg,
  })
  // Permissions would not stop root.
  for (const call of ['readdir', 'open'] as const) {
    const real = fs.promises[call] as (...args: unknown[]) => Promise<never>
    vi.spyOn(fs.promises, call).mockImplementation((...args: unknown[]) =>
      /closed|htpasswd|found$/.test(String(args[0]))
        ? Promise.reject(Object.assign(new Error('denied'), { code: 'EACCES' }))
        : real(...args),
    )
  }
  expect(await listing()).toEqual({
    a: 'as a',
    '._a.jpg': 'hidden',
    '.image': 'hidden-image',
    '.htpasswd': 'hidden',
    '.closed': 'unreadable',
    '.closed.d': 'unreadable',
    'lost+found': 'hidden',
  })
})

test('lookups read a folder and the list of an export once, and again after a change', async () => {
  const { root, find } = await originOf({ '\xe4': '' }, { nameEncoding: 'latin1' })
  exportTo(root, '/one', true)
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const spies = [vi.spyOn(fs.promises, 'readdir'), vi.spyOn(fs.promises, 'open')]
  for (const name of ['ä', 'ö', 'ü', '/one', '/two']) await find(name)
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([1, 1])
  exportTo(write(root, { '\xf6': '' }), '/two', true)
  now.mockReturnValue(3_000)
  for (const name of ['ö', '/two']) expect(await find(name)).toMatchObject({ name })
})

test('a part of the tree that ignores case gives a file no second name', async () => {
  const { find } = await originOf({ 'share/cat': '' })
  const { lstat } = fs.promises
  vi.spyOn(fs.promises, 'lstat').mockImplementation((path) => lstat(String(path).replace(/cat$/i, 'cat')))
  expect([(await find('share/cat'))?.name, await find('share/CAT')]).toEqual(['share/cat', undefined])
})

test('a file that was replaced after its lookup is not read', async () => {
  const { root, find } = await originOf({ a: 'old', b: 'new' })
  const item = await find('a')
  fs.renameSync(join(root, 'b'), join(root, 'a'))
  await expect(contentOf(item)).rejects.toThrow('changed')
})

test.each(['find', 'has'] as const)(
  '%s finds a file whose directory is mounted during the lookup',
  async (call) => {
    const root = temporaryDirectory()
    const origin = await openOrigin({ source: root, witness: 'witness' })
    onTestFinished(() => origin.close())
    const { lstat } = fs.promises
    vi.spyOn(fs.promises, 'lstat').mockImplementation((path, options) => {
      if (String(path) === join(root, 'witness')) write(root, { witness: '', 'pets/cat.jpg': jpeg })
      return lstat(path, options)
    })
    expect(await origin[call]('pets/cat.jpg', signal)).toBeTruthy()
  },
)
