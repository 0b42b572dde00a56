// Uses the built packages as a developer does, and fails with an assertion. It needs only Node, so it runs on any system:
// `node tools/test/platforms/tour.mjs [STEP…]`.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { workspaceRoot } from '../../setup/commands.mjs'

/** @type {typeof import('@backpack/coordinator/server')} */
const { startBackpack } = await import(pathToFileURL(packageFile('coordinator/dist/server.js')).href)
const backpack = packageFile('store/bin/backpack.cjs')
const cluster = packageFile('coordinator/bin/backpack-cluster.cjs')
const photo = fs.readFileSync(packageFile('store/test/fixtures/images/animals/clown_loach_01.jpg'))
const waitMsMax = 60_000

/** Each step gets an empty directory. @type {Record<string, (directory: string) => Promise<void>>} */
const steps = { serve, restart, erase, transfer }

for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(steps)) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'backpack tour-'))
  await steps[name]?.(directory)
  fs.rmSync(directory, { recursive: true })
  console.log(`${name} passed`)
}

/** A temporary server, as in an application's tests. @param {string} directory */
async function serve(directory) {
  const before = { ...process.env }
  Object.assign(process.env, { TMPDIR: directory, TEMP: directory })
  const { url, close } = await start({ images: { limits: { memoryBytesMax: 170 * 1024 ** 2 } } })
  Object.assign(process.env, { TMPDIR: before['TMPDIR'] ?? '', TEMP: before['TEMP'] ?? '' })
  assert.equal(fs.readdirSync(directory).length, 1)
  await call('PUT', `${url}/photos/fish.jpg`, photo)
  assert.deepEqual(await call('GET', `${url}/photos/fish.jpg`), photo)
  await call(
    'PUT',
    `${url}/photos/large.heic`,
    fs.readFileSync(packageFile('images/test/fixtures/pictures/17-megapixels.heic')),
  )
  assert.match(
    await (await fetch(`${url}/photos/large.heic?w=2000`)).text(),
    /needs more than \d+ bytes of memory/,
  )
  assert.equal((await call('GET', `${url}/photos/fish.jpg?w=400&fm=png`)).readUInt32BE(16), 400)

  const film = randomBytes(3 * 1024 ** 2)
  const [id] = valuesOf('UploadId', await call('POST', `${url}/photos/film?uploads`))
  const part = await fetch(`${url}/photos/film?uploadId=${id}&partNumber=1`, { method: 'PUT', body: film })
  const parts = `<Part><PartNumber>1</PartNumber><ETag>${part.headers.get('etag')}</ETag></Part>`
  await call(
    'POST',
    `${url}/photos/film?uploadId=${id}`,
    `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`,
  )
  assert.ok(film.equals(await call('GET', `${url}/photos/film`)))

  await call('DELETE', `${url}/photos/large.heic`)
  assert.deepEqual(await keysOf(url), ['film', 'fish.jpg'])
  assert.match(String(await call('GET', `${url}/-/ui`)), /<script>/)
  await close()
  assert.deepEqual(fs.readdirSync(directory), [])
}

/** `backpack start` is killed, and another program gets its pid. @param {string} directory */
async function restart(directory) {
  const server = spawn(process.execPath, [backpack, 'start', directory, '--port', '0'], { stdio: 'pipe' })
  process.once('exit', () => server.kill('SIGKILL'))
  let output = ''
  for (const stream of [server.stdout, server.stderr]) stream.on('data', (text) => (output += String(text)))
  await until(() => / at http:\S+ /.test(output) || server.exitCode !== null)
  const [, url] = / at (http:\S+) /.exec(output) ?? assert.fail(output)
  await call('PUT', `${url}/photos/fish.jpg`, photo)
  const locks = filesBelow(directory).filter((path) => /(?:lock|writer)-\d+-[0-9a-f]{8}$/.test(path))
  assert.ok(locks.length >= 3)
  // A server that was paused for long, by a debugger or a closed lid, still owns its directory.
  for (const path of locks) fs.utimesSync(path, 0, 0)
  await assert.rejects(start({ directory }), new RegExp(`process ${server.pid}\\b`))

  server.kill('SIGKILL')
  await once(server, 'close')
  for (const path of locks)
    fs.writeFileSync(path, fs.readFileSync(path, 'utf8').replace(/"pid":\d+/, `"pid":${process.ppid}`))
  // An index log that is damaged is made again.
  for (const path of filesBelow(directory)) if (path.endsWith('.index')) fs.writeFileSync(path, 'damaged')
  const restarted = await startBackpack({ directory })
  assert.deepEqual(await call('GET', `${restarted.url}/photos/fish.jpg`), photo)
  assert.deepEqual(await keysOf(restarted.url), ['fish.jpg'])
  await restarted.close()
}

/** Erasure, compaction and a rebuild replace and remove files that are open. @param {string} directory */
async function erase(directory) {
  const inodesOf = (/** @type {RegExp} */ name) =>
    filesBelow(directory).flatMap((path) =>
      name.test(path) ? (fs.statSync(path, { bigint: true, throwIfNoEntry: false })?.ino ?? []) : [],
    )
  const firstLog = /volumes.0+1\.index$/
  const { url, close } = await start({ directory, store: { eraseAfterMs: 400, compactGarbageRatio: 1 } })
  await call('PUT', `${url}/photos/kept`, 'kept')
  await call('PUT', `${url}/photos/fish.jpg`, photo)
  const [log] = inodesOf(firstLog)
  await call('DELETE', `${url}/photos/fish.jpg`)
  await until(() => inodesOf(firstLog).some((inode) => inode !== log))
  await close()

  const store = join(directory, 'store-1')
  await run(backpack, 'rebuild', store)
  await run(backpack, 'compact', store, '--min-garbage', '1')
  assert.deepEqual(inodesOf(firstLog), [])
  await run(backpack, 'check', store)
  // Its verdict depends on the machine.
  assert.match((await outputOf(backpack, 'doctor', store)).output, /open files/)
  const restarted = await start({ directory })
  assert.deepEqual(await keysOf(restarted.url), ['kept'])
  await restarted.close()
}

/** Backup, restore, export and import, with keys that are no file names on every system. @param {string} directory */
async function transfer(directory) {
  const [data, backup, restored, files] = /** @type {const} */ ([
    join(directory, 'data'),
    join(directory, 'backup'),
    join(directory, 'restored'),
    join(directory, 'export', 'files'),
  ])
  const keys = ['..\\..\\escaped', 'A/b', 'a/B', 'a/b.', 'a:b', 'folder', 'folder/inside', 'nul.jpg', 'what?']
  const original = await start({ directory: data })
  for (const key of keys) await call('PUT', `${original.url}/photos/${encodeURIComponent(key)}`, key)
  fs.mkdirSync(backup)
  fs.writeFileSync(join(backup, '.DS_Store'), '')
  await run(backpack, 'backup', data, backup)
  await original.close()
  await run(backpack, 'restore', backup, restored)

  const { url, close } = await start({ directory: restored })
  await run(cluster, 'export', 'photos', files, '--file', restored, '--verify')
  assert.deepEqual(fs.readdirSync(directory).sort(), ['backup', 'data', 'export', 'restored'])
  assert.deepEqual(fs.readdirSync(join(directory, 'export')), ['files'])
  await run(cluster, 'import', files, 'photos', '--file', restored, '--prefix', 'x/')
  assert.deepEqual(await keysOf(url), [...keys, ...keys.map((key) => `x/${key}`)])
  for (const key of keys)
    assert.equal(String(await call('GET', `${url}/photos/x/${encodeURIComponent(key)}`)), key)
  await close()

  // An export that continues cuts off the line at which it was interrupted.
  const lines = join(directory, 'all.ndjson')
  fs.writeFileSync(lines, '{"name":')
  await run(backpack, 'import', files, join(directory, 'store'), '--store')
  await run(backpack, 'export', join(directory, 'store'), lines, '--format', 'ndjson', '--after', '1:64')
  const names = fs
    .readFileSync(lines, 'utf8')
    .trim()
    .split('\n')
    .map((line) => String(JSON.parse(line).name))
  assert.deepEqual(names.sort(), keys)
}

/** Fails if the server logs an error. @param {import('@backpack/coordinator/server').BackpackOptions} options */
function start(options) {
  const error = (/** @type {unknown[]} */ ...values) => {
    console.error(...values)
    process.exitCode = 1
  }
  return startBackpack({ ...options, log: { info() {}, warn() {}, error } })
}

/** @param {string} method @param {string} url @param {Buffer | string} [body] */
async function call(method, url, body) {
  const response = await fetch(url, { method, ...(body !== undefined && { body }) })
  const bytes = Buffer.from(await response.arrayBuffer())
  if (!response.ok) assert.fail(`${method} ${url}: ${response.status} ${String(bytes)}`)
  return bytes
}

/** @param {string} url */
async function keysOf(url) {
  return valuesOf('Key', await call('GET', `${url}/photos?list-type=2`))
}

/** @param {string} element @param {Buffer} xml */
function valuesOf(element, xml) {
  return [...String(xml).matchAll(new RegExp(`<${element}>([^<]*)`, 'g'))].map(([, value]) => value)
}

/** @param {string[]} args */
async function run(...args) {
  const { exitCode, output } = await outputOf(...args)
  assert.equal(exitCode, 0, `${args.join(' ')}\n${output}`)
}

/** @param {string[]} args */
async function outputOf(...args) {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'], timeout: waitMsMax })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)))
  const [exitCode] = await once(child, 'close')
  return { exitCode, output }
}

/** @param {() => boolean} isDone */
async function until(isDone) {
  const signal = AbortSignal.timeout(waitMsMax)
  while (!isDone()) await sleep(20, undefined, { signal })
}

/** @param {string} directory */
function filesBelow(directory) {
  return fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name))
}

/** @param {string} path */
function packageFile(path) {
  return join(workspaceRoot, 'packages', path)
}
