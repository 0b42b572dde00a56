// The programs of docs/applications/scan.md, against `backpack start` on default options.
// @module-tag curl
// @module-tag python3
import { findCommand, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, keyVariables, startedCommand } from './started.js'

const workspace = join(import.meta.dirname, '../../../..')
const page = readFileSync(join(workspace, 'docs/applications/scan.md'), 'utf8')
const programOf = (language: string) => new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'm').exec(page)![1]!
const address = 'http://127.0.0.1:12002'

test('the programs of the guide read every photo, and the Python one fails wherever the archive is cut', async () => {
  const root = temporaryDirectory()
  const { url, signed } = await startedCommand([join(root, 'data')], keyVariables)
  const photos = { 'b.jpg': 'cat', 'pets/%C3%A9.png': 'dog!', 'a.jpg': 'cat' }
  for (const [path, body] of Object.entries(photos))
    expect(await signed.status('PUT', `/photos/${path}`, body)).toBe(200)
  mkdirSync(join(root, 'node_modules'))
  symlinkSync(workspace, join(root, 'node_modules/backpack'))
  writeFileSync(join(root, 'duplicates.mjs'), programOf('js').replace(address, url))
  writeFileSync(join(root, 'sizes.py'), programOf('python'))
  const env = { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: key.secretAccessKey }
  const run = (command: string) => runAsTyped(command, { root, env, here: new Map([[address, url]]) })

  expect(await run(`'${process.execPath}' duplicates.mjs`)).toBe('a.jpg is a copy of b.jpg\n')
  expect(await run(findCommand('applications/scan.md', 'sizes.py'))).toMatch(
    /^b\.jpg \S+.* 3\npets\/é\.png \S+.* 4\na\.jpg \S+.* 3\n$/,
  )

  const archive = Buffer.from(await (await signed.request('GET', '/photos?scan=')).arrayBuffer())
  const statusOf = (input: Buffer) => spawnSync('python3', ['sizes.py'], { cwd: root, input }).status
  const lastEntryAt = archive.lastIndexOf('.backpack-scan/header')
  const cuts = [lastEntryAt, lastEntryAt - 1, lastEntryAt - 511, lastEntryAt - 1_024, 0]
  expect([statusOf(archive), ...cuts.map((end) => statusOf(archive.subarray(0, end)))]).toEqual([
    0, 1, 1, 1, 1, 1,
  ])
})
