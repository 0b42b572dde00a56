// `npm run bench:images`: sizes of 12-megapixel photos from the image server, and from nginx's image_filter.
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { NginxProcess } from '../../../test-cluster/dist/index.js'
import { workspaceRoot } from '../../setup/commands.mjs'
import { runBench } from '../cluster/run-bench.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { compare } from '../store/report/row.mjs'
import { freePort, startServer, waitUntilReady } from '../store/servers/child.mjs'

const sharp = createRequire(join(workspaceRoot, 'packages/coordinator/package.json'))('sharp')
const atOnce = availableParallelism()
const photosPerRun = 3 * atOnce
const repeats = 100

const footnote = `ours: all of \`npm start\`, which is two stores and the image server with its child processes. theirs: nginx reads a file,
makes a JPEG of the same width and height, and keeps nothing. Medians over the runs, after one for warming; CPU by /proc.`

/** With grain, so that it has as many bytes as one from a phone. */
function makePhoto() {
  const size = { width: 4_000, height: 3_000 }
  const grain = { create: { ...size, channels: 3, noise: { type: 'gaussian', mean: 128, sigma: 14 } } }
  return sharp(join(workspaceRoot, 'packages/store/test/fixtures/images/animals/clown_loach_01.jpg'))
    .resize(size)
    .linear(0.6, 40)
    .composite([{ input: grain, blend: 'overlay' }])
    .jpeg({ quality: 90 })
    .toBuffer()
}

async function startSystem({ work, say }) {
  const photo = await makePhoto()
  say(`• The photo has ${photo.length} bytes`)
  writeFileSync(join(work, 'photo.jpg'), photo)
  const [port, imagesPort] = [await freePort(), await freePort()]
  const ports = `--port ${port} --images-port ${imagesPort} --s3-port 0 --store-port 0`.split(' ')
  const ours = startServer(process.execPath, [
    join(workspaceRoot, 'tools/bin/embedded.cjs'),
    join(work, 'data'),
    ...ports,
  ])
  const url = `http://127.0.0.1:${imagesPort}`
  await waitUntilReady(ours, async () => (await fetch(`${url}/-/ready`)).ok, {
    timeoutMs: 60_000,
    what: 'image server',
  })
  const nginx = await NginxProcess.start((place) => nginxText({ ...place, work }))
  return {
    ours: { url, pid: ours.pid },
    nginx,
    upload: (name) => answerOf(`http://127.0.0.1:${port}/${name}`, { method: 'PUT', body: photo }),
    stop: () => Promise.all([ours.stop(), nginx.close()]),
  }
}

function nginxText({ directory, port, work }) {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${directory}/${each};`,
  )
  return `load_module /usr/lib/nginx/modules/ngx_http_image_filter_module.so;
    worker_processes auto; pid ${directory}/pid; error_log ${directory}/error.log; events {}
    http { access_log off; ${folders.join(' ')} server { listen 127.0.0.1:${port}; root ${work};
      location / { image_filter resize $arg_w -; image_filter_buffer 32m; image_filter_jpeg_quality 80; } } }`
}

async function answerOf(url, options) {
  const answer = await fetch(url, options)
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
  return Buffer.from(await answer.arrayBuffer())
}

async function askAll({ url, pid }, targets, width) {
  const left = [...targets]
  const [startedMs, before] = [performance.now(), readCpu([pid]).totalUs]
  let last
  const ask = async () => {
    while (left.length > 0) last = await answerOf(url + left.pop())
  }
  await Promise.all(Array.from({ length: atOnce }, ask))
  const perSecond = (targets.length * 1000) / (performance.now() - startedMs)
  const cpuMs = (readCpu([pid]).totalUs - before) / 1000 / targets.length
  if ((await sharp(last).metadata()).width !== width) throw new Error(`${url} gives another size`)
  return { perSecond, cpuMs }
}

async function measureWidth({ system, runs }, width) {
  const names = Array.from({ length: photosPerRun }, (_, number) => `${number}.jpg`)
  const kinds = ['jpeg', 'webp'].flatMap((format) =>
    ['first', 'repeated'].map((time) => ({ key: `${format}, ${time}`, format, time })),
  )
  const measure = async ({ format, time }) => {
    if (format === undefined)
      return askAll(
        system.nginx,
        names.map(() => `/photo.jpg?w=${width}`),
        width,
      )
    if (time === 'first') for (const name of names) await system.upload(name)
    const targets = names.map((name) => `/1:${name}?w=${width}&fm=${format}`)
    return askAll(system.ours, time === 'first' ? targets : Array(repeats).fill(targets).flat(), width)
  }
  const all = await interleave({ contenders: [{ key: 'nginx' }, ...kinds], rounds: runs + 1, measure })
  return kinds.flatMap(({ key, time }) => {
    const both = { ours: all.get(key).slice(1), theirs: all.get('nginx').slice(1), against: 'image_filter' }
    const row = { key: 'images', work: `${width} px ${key}` }
    return [
      compare({ ...row, unit: 'ms CPU', field: 'cpuMs', goal: { most: time === 'first' ? 1 : 0.02 } }, both),
      compare({ ...row, unit: 'per s', field: 'perSecond' }, both),
    ]
  })
}

await runBench({
  name: 'bench:images',
  footnote,
  startSystem,
  measure: async (context) => [
    ...(await measureWidth(context, 400)),
    ...(await measureWidth(context, 1_600)),
  ],
})
