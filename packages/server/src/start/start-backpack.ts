import { clusterSecretSchema, type ShapeOf } from '@backpack/cluster-model'
import { ClusterError, isNetwork, isS3Domain, networkRule, s3DomainRule, Secret } from '@backpack/protocol'
import {
  type DaemonLog,
  alertFormats,
  authorizationRule,
  isAuthorization,
  isWebhookUrl,
  parseOptions,
  silentLog,
  webhookUrlRule,
} from '@backpack/system'
import type { ImageOptions } from '@backpack/coordinator/core'
import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as z from 'zod'
import type { Backpack, BackpackOptions, StoreSettings } from '../backpack-options.js'
import type { DeclarationSource } from '../declaration/read-declaration.js'
import { defaultBucket } from './set-up-access.js'
import { localUrlOf, type OnePortServer, serveOnePort } from './serve-one-port.js'
import { IndexWait } from './index-wait.js'
import { watchTimers } from './watch-timers.js'

const text = z.string().min(1)
const webhookUrl = z.string().refine(isWebhookUrl, `must be ${webhookUrlRule}`)
const isObject = (value: unknown) => typeof value === 'object' && value !== null

const optionsSchema = z
  .strictObject({
    directory: text.optional(),
    host: text.default('127.0.0.1'),
    port: z.int().min(0).max(65_535).default(0),
    tls: z.strictObject({ certFile: text, keyFile: text }).optional(),
    accessKey: text.optional(),
    secretKey: text.optional(),
    bucket: text.optional(),
    buckets: z.union([text, z.custom<BackpackOptions['buckets']>(isObject)]).optional(),
    publicRead: z.boolean().default(false),
    s3Domains: z
      .array(z.string().refine(isS3Domain, `must be ${s3DomainRule}`))
      .readonly()
      .optional(),
    connectionsMax: z.int().min(1).max(1_000_000).optional(),
    trustedProxies: z
      .array(z.string().refine(isNetwork, `must be ${networkRule}`))
      .readonly()
      .optional(),
    allowForwarded: z.boolean().optional(),
    encryptedDisks: z.boolean().optional(),
    disks: z.array(text).readonly().optional(),
    replicas: z.array(text).readonly().optional(),
    clusterSecret: clusterSecretSchema.optional(),
    store: z.custom<StoreSettings>(isObject).optional(),
    images: z.custom<ImageOptions>(isObject).optional(),
    requestLog: text.optional(),
    alertUrl: webhookUrl.optional(),
    alertFormat: z.enum(alertFormats).optional(),
    alertAuthorization: z.string().refine(isAuthorization, `must be ${authorizationRule}`).optional(),
    heartbeatUrl: webhookUrl.optional(),
    log: z.custom<DaemonLog>(isObject, 'must have info, warn and error').default(silentLog),
  } satisfies ShapeOf<BackpackOptions>)
  .refine(
    ({ accessKey, secretKey }) => (accessKey === undefined) === (secretKey === undefined),
    'accessKey and secretKey must be given together',
  )
  .refine(
    ({ directory, disks = [], replicas = [] }) =>
      directory !== undefined || disks.length + replicas.length === 0,
    'disks and replicas need a persistent directory',
  )

/**
 * Starts what `backpack start` does, in this process, and resolves when it serves requests and listings. It reads no environment
 * variables. Throws INVALID_OPTIONS, START_REFUSED and the error of listen(2), and leaves nothing behind then.
 */
export async function startBackpack(options: BackpackOptions = {}): Promise<Backpack> {
  const parsed = parseOptions(optionsSchema, options, ClusterError)
  const { directory: given, accessKey, secretKey, buckets, publicRead, connectionsMax, ...rest } = parsed
  const declaration = typeof buckets === 'string' ? { file: buckets } : buckets && { buckets }
  const bucket = parsed.bucket ?? (declaration && (await firstBucketOf(declaration))) ?? defaultBucket
  const directory = given ?? (await mkdtemp(join(tmpdir(), 'backpack-')))
  const removal = { recursive: true, force: true, maxRetries: 3 }
  const removeAtExit = () => {
    try {
      rmSync(directory, removal)
    } catch {
      // Windows does not remove files that are still open. That must not change the program's exit code.
    }
  }
  if (given === undefined) process.once('exit', removeAtExit)
  const stopWatching = watchTimers()
  let server: OnePortServer | undefined
  let closing: Promise<void> | undefined

  async function stop(): Promise<void> {
    try {
      await server?.close()
    } finally {
      if (given === undefined) await rm(directory, removal)
      process.off('exit', removeAtExit)
      stopWatching()
    }
  }

  const close = () => (closing ??= stop())
  try {
    const key = accessKey === undefined ? undefined : { accessKey, secretKey: new Secret(secretKey ?? '') }
    server = await serveOnePort({
      ...rest,
      directory,
      isTemporary: given === undefined,
      access: { key, bucket, publicRead },
      declaration,
      // The longer period applies, so the default would override a shorter one of the stores.
      retention: given === undefined || rest.store?.keepDeletedMs !== undefined ? undefined : {},
      limits: connectionsMax === undefined ? {} : { connectionsMax },
      // Nothing in a temporary directory has to survive a power cut.
      store: {
        ...(given === undefined && { durability: 'os' }),
        ...rest.store,
        keepDeletedMs: rest.store?.keepDeletedMs || undefined,
      },
      onProgress: (line) => rest.log.info({}, line),
      onFatal: (err) => rest.log.error({ err }, 'the server cannot continue'),
    })
    for (const warning of server.warnings) rest.log.warn({}, warning)
    using wait = new IndexWait(server)
    if (server.canBecomeReady) await server.coordinator.whenReady({ signal: wait.deadline.signal })
  } catch (error) {
    await close()
    throw error
  }
  const url = localUrlOf(server.url)
  const credentials = { accessKeyId: accessKey ?? 'backpack', secretAccessKey: secretKey ?? 'backpack' }
  const s3Config = { endpoint: url, region: 'us-east-1', forcePathStyle: true, credentials } as const
  return { url, bucket, s3Config, setupCode: server.setupCode, close, [Symbol.asyncDispose]: close }
}

/** The start reports the problems of the declaration. */
async function firstBucketOf(source: DeclarationSource): Promise<string | undefined> {
  const { readBucketNames } = await import('../declaration/read-declaration.js')
  return (await readBucketNames(source).catch(() => []))[0]
}
