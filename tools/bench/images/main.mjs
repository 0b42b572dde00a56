// `npm run bench:images`: sizes of 12-megapixel photos from the image server, and from nginx's image_filter.
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { loadOptions } from '../cluster/options.mjs'
import { inParallel, range } from '../lists.mjs'
import { runBench } from '../run-bench.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { compare, speed } from '../store/report/row.mjs'
import { freePort, startServer, waitUntilReady } from '../store/servers/child.mjs'
import { NginxProcess } from '../test-cluster.mjs'
/** @import { Scope, Session } from '../types.js' */

/** @type {typeof import('../../../packages/coordinator/node_modules/sharp/dist/index.mjs').default} */
const sharp = createRequire(join(workspaceRoot, 'packages/coordinator/package.json'))('sharp')
const atOnce = availableParallelism()
const photosPerRun = 3 * atOnce
const repeats = 100

const footnote = `ours: all of \`npm start\`, which is two stores and the image server with its child processes. theirs: nginx reads a file,
makes a JPEG of the same width and height, and keeps nothing. Medians over the runs, after one for warming; CPU by /proc.`

/** With grain, so that it has as many bytes as one from a phone. */
function makePhoto() {
  const size = { width: 4_000, height: 3_000 }
  const noise = /** @type {const} */ ({ type: 'gaussian', mean: 128, sigma: 14 })
  return sharp(join(workspaceRoot, 'packages/store/test/fixtures/images/animals/clown_loach_01.jpg'))
    .resize(size)
    .linear(0.6, 40)
    .composite([
      { input: { create: { ...size, channels: 3, background: 'black', noise } }, blend: 'overlay' },
    ])
    .jpeg({ quality: 90 })
    .toBuffer()
}

/** @param {Session} session @param {Scope} scope */
async function startSystem({ work, say }, scope) {
  const photo = await makePhoto()
  say(`• The photo has ${photo.length} bytes`)
  writeFileSync(join(work, 'photo.jpg'), photo)
  const [port, imagesPort] = [await freePort(), await freePort()]
  const ports = `--port ${port} --images-port ${imagesPort} --s3-port 0 --store-port 0`.split(' ')
  const bin = join(workspaceRoot, 'tools/bin/embedded.cjs')
  const ours = startServer(process.execPath, [bin, join(work, 'data'), ...ports])
  scope.defer(ours.stop)
  const url = `http://127.0.0.1:${imagesPort}`
  await waitUntilReady(ours, 'image server', async () => (await fetch(`${url}/-/ready`)).ok, 60_000)
  const nginx = await scope.use(NginxProcess.start((place) => nginxText({ ...place, work })))
  const upload = (/** @type {string} */ name) =>
    responseOf(`http://127.0.0.1:${port}/${name}`, { method: 'PUT', body: photo })
  return { ours: { url, pid: ours.pid }, nginx, upload }
}

/** @param {{ directory: string, port: number, work: string }} place */
function nginxText({ directory, port, work }) {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${directory}/${each};`,
  )
  return `load_module /usr/lib/nginx/modules/ngx_http_image_filter_module.so;
    worker_processes auto; pid ${directory}/pid; error_log ${directory}/error.log; events {}
    http { access_log off; ${folders.join(' ')} server { listen 127.0.0.1:${port}; root ${work};
      location / { image_filter resize $arg_w -; image_filter_buffer 32m; image_filter_jpeg_quality 80; } } }`
}

/** @param {string} url @param {RequestInit} [options] */
async function responseOf(url, options) {
  const answer = await fetch(url, options)
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
  return Buffer.from(await answer.arrayBuffer())
}

/** @param {{ url: string, pid: number }} server @param {string[]} targets @param {number} width */
async function askAll({ url, pid }, targets, width) {
  const [startedMs, before] = [performance.now(), readCpu([pid]).totalUs]
  let last = Buffer.alloc(0)
  await inParallel(atOnce, targets.toReversed(), async (target) => (last = await responseOf(url + target)))
  const perSecond = (targets.length * 1000) / (performance.now() - startedMs)
  const cpuMs = (readCpu([pid]).totalUs - before) / 1000 / targets.length
  if ((await sharp(last).metadata()).width !== width) throw new Error(`${url} gives another size`)
  return { perSecond, cpuMs }
}

/** @param {{ system: Awaited<ReturnType<typeof startSystem>>, runs: number }} context @param {number} width */
async function measureWidth({ system, runs }, width) {
  const names = range(photosPerRun).map((number) => `${number}.jpg`)
  const files = names.map(() => `/photo.jpg?w=${width}`)
  /** @type {Record<string, () => ReturnType<typeof askAll>>} */
  const kinds = {}
  for (const format of ['jpeg', 'webp']) {
    const targets = names.map((name) => `/1:${name}?w=${width}&fm=${format}`)
    const repeated = range(repeats).flatMap(() => targets)
    kinds[`${format}, first`] = async () => {
      for (const name of names) await system.upload(name)
      return askAll(system.ours, targets, width)
    }
    kinds[`${format}, repeated`] = () => askAll(system.ours, repeated, width)
  }
  /** @type {typeof kinds} */
  const contenders = { nginx: () => askAll(system.nginx, files, width), ...kinds }
  const { nginx: theirs = [], ...all } = await interleave(contenders, { runs, warmUp: true }, (ask) => ask())
  return Object.entries(all).flatMap(([kind, ours]) => {
    const row = { key: 'images', work: `${width} px ${kind}` }
    const goal = { most: kind.endsWith('first') ? 1 : 0.02 }
    return [
      compare({ ...row, unit: 'ms CPU', field: 'cpuMs', goal }, { ours, theirs }, 'image_filter'),
      compare({ ...row, ...speed }, { ours, theirs }, 'image_filter'),
    ]
  })
}

await runBench({
  ...loadOptions('bench:images'),
  footnote,
  programs: () => ['nginx'],
  startSystem,
  measure: async (context) => ({
    lines: [...(await measureWidth(context, 400)), ...(await measureWidth(context, 1_600))],
  }),
})
