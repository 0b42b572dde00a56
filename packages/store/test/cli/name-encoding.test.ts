// Names of files that are not UTF-8, as old cameras, ZIP files and Windows shares leave them.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

/** Each character of `path` is a byte. */
function write(root: string, path: string, text: string): void {
  writeFileSync(Buffer.from(join(root, path), 'latin1'), text)
}

function makeOldTree(): string {
  const root = temporaryDirectory()
  mkdirSync(Buffer.from(`${root}/F\xe4hren`, 'latin1'))
  write(root, 'F\xe4hren/10 \x80 \x96 b\xe4r.jpg', 'ferry')
  write(root, 'a.jpg', 'a')
  return root
}

const namesIn = async (directory: string) =>
  (await backpack(['list', directory])).stdout.trimEnd().split('\n')

test('names in a legacy encoding are refused, with their decodings in the most common ones', async () => {
  const root = makeOldTree()
  write(root, 'm\x84rz.jpg', 'from a ZIP file')
  const directory = temporaryDirectory()
  const { code, stdout, stderr } = await backpack(['import', '--store', root, directory])
  expect(stdout).toBe('Imported 1 blob (1 B), 2 failed\n')
  const why = 'its name is not UTF-8; with `import --name-encoding`, latin1 reads'
  expect(stderr).toContain(`F\\xe4hren/10 \\x80 \\x96 b\\xe4r.jpg: ${why} Fähren, cp850 reads Fõhren\n`)
  expect(stderr).toContain(`m\\x84rz.jpg: ${why} m„rz.jpg, cp850 reads märz.jpg\n`)
  expect(code).toBe(1)
})

test.each([
  ['latin1', 'F\xe4hre \x80 \x96', 'Fähre € –'],
  ['cp850', 'M\x81nchen \x9bst', 'München øst'],
  ['cp437', 'M\x81nchen \xe1', 'München ß'],
  ['shift_jis', '\x93\xfa\x96{', '日本'],
])(
  'with --name-encoding %s they are stored in UTF-8, beside names that are UTF-8',
  async (label, bytes, name) => {
    const root = temporaryDirectory()
    write(root, bytes, 'old')
    writeFileSync(join(root, 'Ü.jpg'), 'new')
    const directory = temporaryDirectory()
    const imported = await backpack([
      'import',
      '--store',
      root,
      directory,
      '--name-encoding',
      label,
      '--verify',
    ])
    expect(imported).toMatchObject({ code: 0, stderr: '' })
    const store = await openStore({ path: directory, readOnly: true })
    expect((await store.get(name))?.data.toString()).toBe('old')
    expect((await store.get('Ü.jpg'))?.data.toString()).toBe('new')
  },
)

test('of two files with one name in two encodings, none replaces the other', async () => {
  const root = makeOldTree()
  mkdirSync(join(root, 'Fähren'))
  writeFileSync(join(root, 'Fähren', '10 € – bär.jpg'), 'another')
  const directory = temporaryDirectory()
  const { code, stderr } = await backpack(['import', '--store', root, directory, '--name-encoding', 'latin1'])
  expect(stderr).toContain('there is another file with the name Fähren/10 € – bär.jpg, in UTF-8; keep one')
  expect(code).toBe(1)
  expect(await namesIn(directory)).toHaveLength(2)
  const store = await openStore({ path: directory, readOnly: true })
  expect((await store.get('Fähren/10 € – bär.jpg'))?.data.toString()).toBe('another')
})

test('a mismatched or unknown encoding is reported', async () => {
  const root = makeOldTree()
  const unfit = await backpack(['import', '--store', root, temporaryDirectory(), '--name-encoding', 'euc-kr'])
  expect(unfit.stderr).toContain('its name is neither UTF-8 nor in the given encoding')
  for (const label of ['utf-16le', 'latin']) {
    const unknown = await backpack([
      'import',
      '--store',
      root,
      temporaryDirectory(),
      '--name-encoding',
      label,
    ])
    expect(unknown.stderr).toContain('name-encoding: must be a legacy encoding, such as latin1')
    expect(unknown.code).toBe(2)
  }
})

test('an argument that is not UTF-8 is refused with a hint on how to store it', async () => {
  const upload = await backpack(['upload', 'F\ufffdhre.jpg'])
  expect(upload.stderr).toContain(
    'its name is not UTF-8; `backpack import` can import its folder with --name-encoding',
  )
  const folder = await backpack(['import', '--store', 'F\ufffdhren', temporaryDirectory()])
  expect(folder.stderr).toContain('Import the folder above it with --name-encoding, or rename it.')
})
