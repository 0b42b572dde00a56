// The servers that are compared. Each has the bucket that is measured, and one copy.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, workspaceRoot } from '../../setup/commands.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { inParallel, range, required } from '../lists.mjs'
import { startOneProcess } from '../rivals/backpack.mjs'
import { freePort, runProgram, startServer, untilListening } from '../store/servers/child.mjs'
/** @import { Scope } from '../types.js' */

export const stuckEvents = 1_000
const commandMsMax = 120_000

/** @typedef {{ port: number, pids: number[], label: string, hasTarget?: boolean }} Subject */

/** @param {string} directory @param {Scope} scope */
export async function startBackpack(directory, scope, checkout = workspaceRoot) {
  const server = await startOneProcess({ work: scope.directory(directory), checkout }, scope)
  const command = join(checkout, 'packages/store/bin/backpack.cjs')
  const administer = (/** @type {string[]} */ ...words) =>
    runProgram(process.execPath, [command, ...words, '--file', directory], commandMsMax)
  return { ...server, administer }
}

/** @param {string} directory @param {Scope} scope @param {string} url */
export async function startWithTarget(directory, scope, url) {
  const server = await startBackpack(directory, scope)
  await server.administer('bucket', 'notify', bucket, url)
  return { ...server, hasTarget: true }
}

/**
 * Only a second bucket may have a target. It gets its uploads in any case, because they also warm the server up.
 * @param {string} directory @param {Scope} scope @param {string} [url]
 */
export async function startWithNeighbor(directory, scope, url) {
  const server = await startBackpack(directory, scope)
  const tokenPath = `${directory}-token`
  writeFileSync(tokenPath, token, { mode: 0o600 })
  await server.administer('bucket', 'add', 'neighbor')
  await server.administer('bucket', 'allow', 'neighbor', user, '--write', '--token-file', tokenPath)
  if (url !== undefined) await server.administer('bucket', 'notify', 'neighbor', url)
  await inParallel(8, range(stuckEvents), (number) =>
    put(server.port, { path: `/neighbor/${number}` }, 'photo'),
  )
  return server
}

/** The origin is a directory with one file. @param {string} directory @param {Scope} scope */
export async function startWithOrigin(directory, scope) {
  const server = await startBackpack(directory, scope)
  const origin = scope.directory(`${directory}-files`)
  writeFileSync(join(origin, 'old.jpg'), 'photo')
  await server.administer('bucket', 'origin', bucket, origin)
  return server
}

/** With a URL, it has a webhook whose events wait on disk. @param {string} directory @param {Scope} scope @param {string} [url] */
export async function startMinio(directory, scope, url) {
  const [port, data] = [await freePort(), join(scope.directory(directory), 'data')]
  mkdirSync(join(data, bucket), { recursive: true })
  const webhook = url !== undefined && {
    MINIO_NOTIFY_WEBHOOK_ENABLE_BENCH: 'on',
    MINIO_NOTIFY_WEBHOOK_ENDPOINT_BENCH: url,
    MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_BENCH: join(directory, 'events'),
  }
  const offline = { MINIO_BROWSER: 'off', MINIO_UPDATE: 'off', MINIO_CALLHOME_ENABLE: 'off' }
  const env = { ...offline, ...webhook, HOME: directory, MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: token }
  const args = ['server', '--address', `127.0.0.1:${port}`, data]
  const child = startServer(required(findProgram('minio')), args, { env })
  scope.defer(child.stop)
  await untilListening(child, { port, label: 'MinIO', path: 'minio/health/cluster' })
  const rule = '<Queue>arn:minio:sqs::BENCH:webhook</Queue><Event>s3:ObjectCreated:*</Event>'
  const rules = `<NotificationConfiguration><QueueConfiguration>${rule}</QueueConfiguration></NotificationConfiguration>`
  if (webhook) await put(port, { path: `/${bucket}`, query: { notification: '' } }, rules)
  return { port, pids: [child.pid], label: 'MinIO', hasTarget: url !== undefined }
}

/** @param {number} port @param {{ path: string, query?: Record<string, string> }} target @param {string} body */
async function put(port, target, body) {
  const link = presign({ port, method: 'PUT', ...target })
  const response = await fetch(`http://127.0.0.1:${port}${link}`, { method: 'PUT', body })
  const text = await response.text()
  if (!response.ok) throw new Error(`PUT ${target.path} failed: ${text}`)
}
