// Hot GET and synced PUT of photos of 200 KB and 2 MB, compared with a bare Node socket that does the same reads or writes, and
// with nginx. It is small whatever --blobs says: at most 700 MB on disk.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { blobName } from '../blobs.mjs'
import { LargePhotos, sendLarge } from '../load/large-load.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { syncDisks } from '../measure/memory.mjs'
import { measureCpu } from '../measure/run-load.mjs'
import { compare } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { startBare } from '../servers/bare.mjs'
import { nginxHasDav, startNginx } from '../servers/nginx.mjs'

const sizes = [
  { label: '200 KB', photoBytes: 200_000 },
  { label: '2 MB', photoBytes: 2_000_000 },
]
const goal = { most: 1.4 }
const connections = 8
/** So many bytes of photos are read again and again. */
const hotBytes = 80_000_000
/** So many are stored in each run, and a tenth of them before it, to warm the server. */
const putBytes = 200_000_000
const checks = 5

/** @type {import('../report/row.mjs').Row[]} */
export const largeRows = [
  { key: 'large-get', programs: ['nginx'], measure: (context) => eachSize(context, measureGets) },
  { key: 'large-put', programs: ['nginx'], measure: (context) => eachSize(context, measurePuts) },
]

async function eachSize(context, measure) {
  const lines = []
  for (const size of sizes) {
    const folder = join(context.work, 'large')
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder)
    try {
      lines.push(...(await measure({ ...context, folder }, size)))
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  }
  return lines
}

async function measureGets({ folder, pool, runs, seconds, say }, { label, photoBytes }) {
  const photos = new LargePhotos(pool, photoBytes)
  const count = Math.floor(hotBytes / photoBytes)
  const numbers = Array.from({ length: count }, (_, number) => number)
  const [data, root, path] = ['store', 'files', 'photos'].map((name) => join(folder, name))
  writeFileSync(path, Buffer.concat(numbers.map((number) => photos.body(number))))
  for (const number of numbers) {
    mkdirSync(dirname(join(root, blobName(number))), { recursive: true })
    await writeFile(join(root, blobName(number)), photos.body(number))
  }
  const contenders = [
    { key: 'store', server: await startBackpack({ data, durability: 'os' }) },
    { key: 'bare', server: await startBare({ path, photoBytes }) },
    { key: 'sendfile', server: await startNginx({ work: folder, root, openFiles: count }) },
    { key: 'read', server: await startNginx({ work: folder, root, openFiles: count, sendfile: false }) },
  ]
  try {
    const { port } = contenders[0].server
    await sendLarge({ port, connections, next: photos.puts({ port, count }) })
    syncDisks()
    const results = await interleave({
      contenders,
      rounds: runs + 1,
      measure: ({ server }, round) => {
        const endMs = performance.now() + (round === 0 ? 1_000 : seconds * 1000)
        const goOn = (sent) => sent < count * 2 || performance.now() < endMs
        return cpuOf(server, photos.gets({ port: server.port, count, goOn }))
      },
    })
    for (const { server } of contenders)
      await photos.check({ port: server.port, numbers: numbers.slice(-checks) })
    const counted = (key) => results.get(key).slice(1)
    const nginx = ['sendfile', 'read'].sort(
      (a, b) => medianOf(counted(a), 'cpuUs') - medianOf(counted(b), 'cpuUs'),
    )[0]
    say(
      `  ${label}: ${contenders.map(({ key }) => `${key} ${medianOf(counted(key), 'cpuUs').toFixed(0)}`).join(', ')} µs`,
    )
    const work = `hot GET of ${label}, CPU per request`
    const labelOf = (key) => contenders.find((contender) => contender.key === key).server.label
    return linesFor(
      'large-get',
      work,
      { ours: counted('store'), bare: counted('bare'), nginx: counted(nginx) },
      labelOf(nginx),
    )
  } finally {
    for (const { server } of contenders) await server.stop()
  }
}

async function measurePuts({ folder, pool, runs, say }, { label, photoBytes }) {
  const photos = new LargePhotos(pool, photoBytes)
  const count = Math.floor(putBytes / photoBytes)
  const path = join(folder, 'photos')
  const root = join(folder, 'files')
  const starts = [
    { key: 'store', start: () => startBackpack({ data: join(folder, 'store') }) },
    { key: 'bare', start: () => startBare({ path, photoBytes }) },
  ]
  const hasDav = nginxHasDav()
  if (hasDav) {
    const put = { bufferKiB: 32 }
    starts.push({ key: 'nginx', start: () => startNginx({ work: folder, root, put }) })
  } else say('  this nginx has no WebDAV, so it is left out')
  const results = await interleave({
    contenders: starts,
    rounds: runs,
    measure: async ({ key, start }) => {
      mkdirSync(root)
      writeFileSync(path, '')
      const server = await start()
      const { port } = server
      try {
        const warming = Math.ceil(count / 10)
        await sendLarge({ port, connections, next: photos.puts({ port, count: warming }) })
        const run = await cpuOf(server, photos.puts({ port, first: warming, count }))
        if (key !== 'bare') await photos.check({ port, numbers: [0, warming, warming + count - 1] })
        return run
      } finally {
        await server.stop()
        for (const name of ['store', 'files', 'photos']) {
          rmSync(join(folder, name), { recursive: true, force: true })
        }
      }
    },
  })
  const work = `PUT of ${label} --durability sync, CPU per request`
  const [ours, bare, nginx] = ['store', 'bare', 'nginx'].map((key) => results.get(key))
  return linesFor('large-put', work, { ours, bare, nginx }, 'nginx with WebDAV, which syncs nothing')
}

function cpuOf(server, next) {
  return measureCpu(server, () => sendLarge({ port: server.port, connections, next }))
}

function linesFor(key, work, { ours, bare, nginx }, nginxLabel) {
  const line = { key, work, unit: 'µs CPU', field: 'cpuUs' }
  const against = 'a bare Node socket with the same reads or writes and CRC-32'
  const notes = [`${connections} connections`]
  return [
    compare({ ...line, goal }, { ours, theirs: bare, against, notes }),
    ...(nginx === undefined ? [] : [compare(line, { ours, theirs: nginx, against: nginxLabel })]),
  ]
}
