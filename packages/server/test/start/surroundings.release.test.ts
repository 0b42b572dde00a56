// The user and the working directory of a command.
// @module-tag linux
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { startedCommand } from './started.js'

const nobody = 65_534
const canBecomeNobody =
  process.getuid?.() === 0 &&
  spawnSync(process.execPath, ['-e', 'fs.statSync(process.argv[1])', import.meta.filename], { uid: nobody })
    .status === 0
const needsRoot = 'needs root, and a checkout that other users can read'

function directoriesOfNobody(...names: string[]): string[] {
  // Other users cannot reach the temporary directory of the tests.
  const parent = fs.mkdtempSync('/tmp/backpack-test-')
  onTestFinished(() => fs.rmSync(parent, { recursive: true, maxRetries: 3 }))
  fs.chmodSync(parent, 0o755)
  for (const name of names) {
    fs.mkdirSync(join(parent, name), 0o700)
    fs.chownSync(join(parent, name), nobody, 0)
  }
  return [parent, ...names.map((name) => join(parent, name))]
}

function filesOfRoot(directory: string): string[] {
  const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' })
  return names.filter((name) => fs.lstatSync(join(directory, name), { throwIfNoEntry: false })?.uid === 0)
}

async function succeeds(...args: string[]): Promise<void> {
  const { code, stderr } = await runCommand('backpack', args)
  expect(code, stderr).toBe(0)
}

test('a server and a backup that root runs create only files of the owner', async ({ skip }) => {
  skip(!canBecomeNobody, needsRoot)
  const [parent = '', data = '', disk = ''] = directoriesOfNobody('data', 'disk')
  const { url, stop } = await startedCommand([data, '--disk', disk])
  expect((await fetch(`${url}/photos/a`, { method: 'PUT', body: 'a' })).status).toBe(200)
  await succeeds('backup', data, join(parent, 'new target'))
  // Also while it runs, so that a kill leaves none either.
  expect(filesOfRoot(parent)).toEqual([])
  expect(fs.statSync(join(data, 'cluster.json')).gid).not.toBe(0)
  await stop()
})

test('root is refused where the owner cannot read the program or the directory', async ({ skip }) => {
  skip(!canBecomeNobody, needsRoot)
  const [parent = '', data = ''] = directoriesOfNobody('data')
  fs.chmodSync(parent, 0o700)
  const { code, stderr } = await runCommand('backpack', ['serve', data, '--port', '0'])
  expect([code, stderr, fs.readdirSync(data)]).toEqual([1, expect.stringContaining('who cannot read'), []])
})

test('a server whose working directory was removed makes thumbnails', async () => {
  const [data, cwd] = [temporaryDirectory(), temporaryDirectory()]
  const server = startCommand('backpack', ['start', data, '--port', '0'], { cwd })
  const [, url = ''] = await server.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  fs.rmdirSync(cwd)
  const body = await sharp({ create: { width: 20, height: 20, channels: 3, background: 'teal' } })
    .png()
    .toBuffer()
  await fetch(`${url}/photos/a.png`, { method: 'PUT', body })
  expect((await fetch(`${url}/photos/a.png?w=10`)).status).toBe(200)
  server.kill('SIGTERM')
  await server.ended()
})
