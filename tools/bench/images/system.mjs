// The servers that are compared, and the photo that they resize.
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { ipxFolder } from '../../setup/programs.mjs'
import { SetupError } from '../../setup/setup-error.mjs'
import { startBase } from '../cluster/daemons.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { startOneProcess } from '../rivals/backpack.mjs'
import { freePort, startServer, untilListening } from '../store/servers/child.mjs'
import { NginxProcess } from '../test-cluster.mjs'
/** @import { Scope, Session } from '../types.js' */

/**
 * `port` serves variants, and `s3Port` objects. `pids` are all daemons.
 * @typedef {{ label: string, port: number, pids: number[] }} Peer
 * @typedef {Peer & { s3Port: number }} Ours
 */

const coordinatorFolder = join(workspaceRoot, 'packages/coordinator')
/** @type {typeof import('../../../packages/coordinator/node_modules/sharp/dist/index.mjs').default} */
export const sharp = createRequire(join(coordinatorFolder, 'package.json'))('sharp')
export const jpegQuality = 80
/** The default of Backpack. */
export const webpQuality = 78

/** Only `backpack start`. `files` is a folder with the synthetic photo. @param {Session} session @param {Scope} scope */
export async function startOwn({ work, say }, scope) {
  const photo = await makePhoto()
  say(`• The photo has ${photo.length} bytes`)
  const files = scope.directory(join(work, 'files'))
  writeFileSync(join(files, 'photo.jpg'), photo)
  const one = await startOneProcess(
    { work: scope.directory(join(work, 'one')), checkout: workspaceRoot },
    scope,
  )
  const start = { label: 'backpack start', port: one.port, s3Port: one.port, pids: one.pids }
  await publishPrefix(start)
  return { photo, files, start }
}

/** @param {Session} session @param {Scope} scope @param {string} files */
export async function startOthers({ work }, scope, files) {
  const ipx = await startIpx(files, scope)
  const nginx = await scope.use(NginxProcess.start((place) => nginxText({ ...place, files })))
  const { cluster, images } = await startCluster(scope.directory(join(work, 'cluster')), scope)
  await publishPrefix(cluster)
  const imageFilter = { label: 'image_filter', port: nginx.port, pids: [nginx.pid] }
  return { cluster, images, ipx, imageFilter }
}

/** Detail at every scale, so that the file and its variants have as many bytes as those of a phone's photo. */
export async function makePhoto() {
  const size = { width: 4_000, height: 3_000 }
  const grainOf = async (/** @type {number} */ scale, /** @type {number} */ sigma) => {
    const [width, height] = [size.width / scale, size.height / scale]
    const noise = /** @type {const} */ ({ type: 'gaussian', mean: 128, sigma })
    const grey = await sharp({ create: { width, height, channels: 3, background: 'black', noise } })
      .greyscale()
      .raw()
      .toBuffer()
    const input = await sharp(grey, { raw: { width, height, channels: 1 } })
      .resize(size)
      .toColourspace('srgb')
      .raw()
      .toBuffer()
    return /** @type {const} */ ({ input, raw: { ...size, channels: 3 }, blend: 'overlay' })
  }
  return sharp(join(workspaceRoot, 'packages/store/test/fixtures/images/animals/clown_loach_01.jpg'))
    .resize(size)
    .linear(0.6, 40)
    .composite([await grainOf(20, 64), await grainOf(4, 32), await grainOf(1, 36)])
    .jpeg({ quality: 92 })
    .toBuffer()
}

/** @param {string} files @param {Scope} scope @returns {Promise<Peer>} */
function startIpx(files, scope) {
  const cli = join(ipxFolder, 'node_modules/ipx/dist/cli.mjs')
  const [theirs, ours] = [createRequire(cli)('../../sharp/package.json').version, sharp.versions.sharp]
  if (theirs !== ours)
    throw new SetupError(
      `ipx has sharp ${theirs}, but the coordinator has ${ours}`,
      'Change the override in tools/bench/images/ipx/package.json, and run npm run lock',
    )
  return freePort().then((port) => {
    const args = [cli, 'serve', '--dir', files, '--host', '127.0.0.1', '--port', String(port)]
    return scope.use(
      untilListening(startServer(process.execPath, args), { port, label: 'ipx', path: 'w_8/photo.jpg' }),
    )
  })
}

/** @param {string} photos @param {Scope} scope @returns {Promise<Peer>} */
export async function startImgproxy(photos, scope) {
  const port = await freePort()
  // Loading sharp sets VIPSHOME, which would hide the modules of imgproxy's libvips.
  const env = {
    IMGPROXY_BIND: `127.0.0.1:${port}`,
    IMGPROXY_LOCAL_FILESYSTEM_ROOT: photos,
    IMGPROXY_LOG_LEVEL: 'warn',
    VIPSHOME: undefined,
  }
  return scope.use(
    untilListening(startServer('imgproxy', [], { env }), { port, label: 'imgproxy', path: 'health' }),
  )
}

/** One shard of two stores, a coordinator with the combined port, and an image server. @param {string} work @param {Scope} scope */
async function startCluster(work, scope) {
  const base = await startBase({ work, shards: { 1: [1, 2] } }, scope)
  const tokenPath = join(work, 'token')
  writeFileSync(tokenPath, token, { mode: 0o600 })
  await base.administer('bucket', 'add', bucket)
  await base.administer('bucket', 'allow', bucket, user, '--write', '--token-file', tokenPath)
  const s3Port = await freePort()
  const coordinator = await base.startCoordinator('--combined', `127.0.0.1:${s3Port}`)
  const imageServer = await base.startImages()
  return {
    cluster: { label: 'cluster', port: s3Port, s3Port, pids: [...coordinator.pids, ...base.pids] },
    images: {
      label: 'backpack-images',
      port: imageServer.port,
      s3Port,
      pids: [...imageServer.pids, ...coordinator.pids, ...base.pids],
    },
  }
}

/** Lets anybody read the keys below `public/`. @param {Ours} server */
function publishPrefix({ s3Port: port }) {
  const Statement = {
    Effect: 'Allow',
    Principal: '*',
    Action: 's3:GetObject',
    Resource: `arn:aws:s3:::${bucket}/public/*`,
  }
  const target = presign({ port, method: 'PUT', path: `/${bucket}`, query: { policy: '' } })
  return fetchBytes(port, target, { method: 'PUT', body: JSON.stringify({ Statement }) })
}

/** @param {Ours} server @param {string} key @param {Buffer} body @param {string} contentType */
export function upload({ s3Port: port }, key, body, contentType) {
  const target = presign({ port, method: 'PUT', path: `/${bucket}/${key}` })
  return fetchBytes(port, target, { method: 'PUT', body, headers: { 'content-type': contentType } })
}

/** @param {number} port @param {string} target @param {RequestInit} [options] */
export async function fetchBytes(port, target, options) {
  const response = await fetch(`http://127.0.0.1:${port}${target}`, options)
  if (!response.ok) throw new Error(`${target}: ${response.status} ${await response.text()}`)
  return Buffer.from(await response.arrayBuffer())
}

/** @param {{ directory: string, port: number, files: string }} place */
function nginxText({ directory, port, files }) {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${directory}/${each};`,
  )
  return `load_module /usr/lib/nginx/modules/ngx_http_image_filter_module.so;
    worker_processes auto; pid ${directory}/pid; error_log ${directory}/error.log; events {}
    http { access_log off; ${folders.join(' ')} server { listen 127.0.0.1:${port}; root ${files};
      location / { image_filter resize $arg_w -; image_filter_buffer 32m; image_filter_jpeg_quality ${jpegQuality}; } } }`
}
