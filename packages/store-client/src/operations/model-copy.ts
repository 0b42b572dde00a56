// A store's copy of the model of a one-process server: its file, and how it is encrypted in transit. See docs/design/formats/model-copy.md.
import { type Secret, signText } from '@backpack/protocol'
import { ifMissing, parseJson, replacePrivateFile } from '@backpack/system'
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'

export const modelCopyTarget = '/-/model'
export const modelCopyFile = 'model.json'
export const modelCopyBytesMax = 16 * 1024 * 1024

const cipherName = 'aes-256-gcm'
const nonceBytes = 12
const tagBytes = 16

export const modelVersionSchema = z.object({
  /** The id of the first server, and one more for each takeover. */
  history: z.array(z.uuid()).min(1),
  /** Increases with every change. */
  sequence: z.int().min(0),
  /** The digest of the content. It tells apart two copies with the same sequence number. */
  digest: z.string(),
})

const modelCopySchema = z.object({
  format: z.literal('backpack-model-copy'),
  formatVersion: z.literal(1),
  ...modelVersionSchema.shape,
  changedAtMs: z.int().min(0).max(8.64e15),
  /** Fingerprints of the cluster secrets of this server, and of the servers that it has replaced. */
  secrets: z.array(z.string()),
  retiredSecrets: z.array(z.string()),
  /** The UUIDs of the stores that are not known to have all photos of their shard. */
  incompleteStores: z.array(z.string()),
  /** Since when stores have missed writes, in ms since 1970, by UUID. */
  outdatedStores: z.record(z.string(), z.number()).optional(),
  /** The UUIDs of the stores that may have writes that a promoted sibling lacks. */
  unmergedStores: z.array(z.string()).optional(),
  /** The text of the znodes by path. Null once the model has moved to ZooKeeper. */
  nodes: z.record(z.string(), z.string()).nullable(),
  /** The record of the server's options. */
  startOptions: z.string().optional(),
})

export type ModelVersion = z.output<typeof modelVersionSchema>
export type ModelCopy = z.output<typeof modelCopySchema>

/** 'superseding': it belongs to a server that has taken over. 'newer' includes other content under the same sequence number. */
export type VersionOrder = 'older' | 'same' | 'newer' | 'superseding' | 'foreign'

/** What the version that a store holds is, compared with that of a server. */
export function compareVersions(held: ModelVersion, server: ModelVersion): VersionOrder {
  const shared = Math.min(held.history.length, server.history.length)
  if (held.history.slice(0, shared).some((id, at) => id !== server.history[at])) return 'foreign'
  if (held.history.length > shared) return 'superseding'
  if (server.history.length > shared || held.sequence < server.sequence) return 'older'
  return held.sequence === server.sequence && held.digest === server.digest ? 'same' : 'newer'
}

/** One for each of the secrets that are valid during a rotation. */
export function fingerprintsOf(secret: Secret, { history }: Pick<ModelVersion, 'history'>): string[] {
  return secret.all.map((each) => signText(each, `backpack-model-fingerprint-1\n${history[0]}`).slice(0, 32))
}

export function isRetiredSecret(secret: Secret, of: Pick<ModelCopy, 'history' | 'retiredSecrets'>): boolean {
  return fingerprintsOf(secret, of).some((fingerprint) => of.retiredSecrets.includes(fingerprint))
}

/** Undefined unless it is a copy of format version 1. The parser's error is dropped, because it quotes secret keys. */
export function parseModelCopy(text: string): ModelCopy | undefined {
  return modelCopySchema.safeParse(parseJson(text)).data
}

/** Undefined if the store has no copy. Throws the errors of the file system. */
export async function readModelCopy(directory: string): Promise<ModelCopy | 'invalid' | undefined> {
  const text = await readFile(join(directory, modelCopyFile), 'utf8').catch(ifMissing)
  return text === undefined ? undefined : (parseModelCopy(text) ?? 'invalid')
}

/** Atomic, and durable on return. Only one writer at a time may call it. */
export function writeModelCopy(directory: string, copy: ModelCopy): Promise<void> {
  return replacePrivateFile(join(directory, modelCopyFile), `${JSON.stringify(copy)}\n`)
}

export interface MessageContext {
  readonly storeUuid: string
  /** The challenge of the GET that the message responds to. Undefined for a copy that is sent to the store. */
  readonly challenge?: string | undefined
}

export function encryptMessage(secret: Secret, context: MessageContext, text: string): Buffer {
  const nonce = randomBytes(nonceBytes)
  const cipher = createCipheriv(cipherName, keyOf(secret, context), nonce)
  return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()])
}

/** Undefined unless the message was encrypted with one of the secrets, and for this context. */
export function decryptMessage(secret: Secret, context: MessageContext, message: Buffer): string | undefined {
  if (message.length < nonceBytes + tagBytes) return undefined
  for (const each of secret.all) {
    const decipher = createDecipheriv(cipherName, keyOf(each, context), message.subarray(0, nonceBytes))
    decipher.setAuthTag(message.subarray(-tagBytes))
    try {
      return Buffer.concat([
        decipher.update(message.subarray(nonceBytes, -tagBytes)),
        decipher.final(),
      ]).toString()
    } catch {
      // The next secret may fit.
    }
  }
  return undefined
}

function keyOf(secret: Secret, { storeUuid, challenge = '' }: MessageContext): Buffer {
  return Buffer.from(signText(secret, `backpack-model-key-1\n${storeUuid}\n${challenge}`), 'hex').subarray(
    0,
    32,
  )
}
