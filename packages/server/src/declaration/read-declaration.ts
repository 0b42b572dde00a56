// Reads a declaration of buckets with the secrets that it refers to, and applies it.
import {
  type ClusterTree,
  type DeclarationRequest,
  declareBuckets,
  type DeclaredBucket,
  type EditOptions,
  type EditReport,
} from '@backpack/cluster-model'
import { readEventTarget } from '@backpack/coordinator/core'
import {
  type ConfigProblem,
  configError,
  parseConfigText,
  readConfigText,
} from '@backpack/coordinator/internal'
import {
  eventKinds,
  generateWebhookSecret,
  isBucketName,
  isWebhookSecret,
  messageOf,
} from '@backpack/protocol'
import { authorizationRule, isAuthorization, readSecret } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { type ParsedBucket, parseDeclaration } from './parse-declaration.js'

/** A file, or the option `buckets` of startBackpack(). */
export type DeclarationSource = { readonly file: string } | { readonly buckets: unknown }

export interface ReadBucket extends DeclaredBucket, Pick<ParsedBucket, 'variantArguments'> {
  /** The file for the secret of its webhook, if that does not exist yet. */
  readonly missingFile?: string | undefined
}

export interface Declaration {
  readonly file: string | undefined
  readonly buckets: readonly ReadBucket[]
  readonly warnings: readonly string[]
}

const secretRule =
  'whsec_ and at least 24 random bytes in Base64. If the file is missing, Backpack creates it'

/** Changes nothing. Throws INVALID_OPTIONS with all problems. */
export async function readDeclaration(source: DeclarationSource): Promise<Declaration> {
  const { file, text, parsed } = await parseSource(source)
  const buckets: ReadBucket[] = []
  for (const bucket of parsed.buckets)
    buckets.push(await withSecrets(bucket, dirname(file ?? '.'), parsed.problems))
  const problems = [...(text?.problems ?? []), ...parsed.problems.map((each) => text?.locate(each) ?? each)]
  if (problems.length > 0) throw configError(problems, { file })
  return { file, buckets, warnings: text?.warnings ?? [] }
}

/** The valid names, also of a declaration with problems. Throws INVALID_OPTIONS if the file is no YAML. */
export async function readBucketNames(source: DeclarationSource): Promise<string[]> {
  return (await parseSource(source)).parsed.buckets.map(({ name }) => name).filter(isBucketName)
}

async function parseSource(source: DeclarationSource) {
  const file = 'file' in source ? source.file : undefined
  const text = file === undefined ? undefined : parseConfigText(await readConfigText(file), file)
  return { file, text, parsed: parseDeclaration(text === undefined ? source : text.value) }
}

async function withSecrets(
  { webhook, ...bucket }: ParsedBucket,
  folder: string,
  problems: ConfigProblem[],
): Promise<ReadBucket> {
  if (webhook === undefined || webhook === false) return { ...bucket, webhook }
  const { url, prefix = '', suffix = '', kind, format = 's3' } = webhook
  const pathOf = (key: 'secretFile' | 'authorizationFile') => webhook[key] && resolve(folder, webhook[key])
  const read = async (
    key: Parameters<typeof pathOf>[0],
    isValid: (text: string) => boolean,
    rule: string,
  ) => {
    try {
      const secret = await readSecret({
        file: pathOf(key),
        environment: undefined,
        noun: 'secret',
        bytesMin: 1,
      })
      if (secret === undefined || isValid(secret.reveal())) return secret?.reveal()
      throw new Error(`the file must contain ${rule}`)
    } catch (error) {
      return void problems.push({ path: ['buckets', bucket.name, 'webhook', key], message: messageOf(error) })
    }
  }
  const secretFile = pathOf('secretFile')
  const isMissing = secretFile !== undefined && !existsSync(secretFile) && existsSync(dirname(secretFile))
  const secret = isMissing ? undefined : await read('secretFile', isWebhookSecret, secretRule)
  return {
    ...bucket,
    missingFile: isMissing ? secretFile : undefined,
    webhook: {
      url,
      settings: { prefix, suffix, format, kinds: kind === undefined ? eventKinds : [kind] },
      authorization: await read('authorizationFile', isAuthorization, authorizationRule),
      newId: randomBytes(8).toString('hex'),
      newSecret: secret ?? generateWebhookSecret(),
      replacesSecret: secret !== undefined,
    },
  }
}

/** Makes one write to the configuration. Throws like declareBuckets(), and INVALID_OPTIONS if a file cannot be created. */
export async function applyDeclaration(
  tree: ClusterTree,
  { file, buckets, warnings }: Declaration,
  more: Omit<DeclarationRequest, 'buckets'>,
  options: EditOptions,
): Promise<EditReport> {
  const missing = buckets.filter(({ missingFile }) => missingFile !== undefined)
  // A refused declaration must leave no file behind.
  if (missing.length > 0) await declareBuckets(tree, { ...more, buckets }, { dryRun: true })
  const created = new Map<string, string>()
  const completed: DeclaredBucket[] = []
  for (const { missingFile, ...bucket } of buckets) {
    const { name, webhook } = bucket
    if (missingFile === undefined || !webhook) {
      completed.push(bucket)
      continue
    }
    // A lost or mistyped file must not change the secret that the application has.
    const secret =
      created.get(missingFile) ?? (await readEventTarget(tree, name))?.secret.reveal() ?? webhook.newSecret
    if (options.dryRun !== true && !created.has(missingFile))
      await writeFile(missingFile, `${secret}\n`, { flag: 'wx', mode: 0o600, flush: true }).catch(
        (cause: unknown) => {
          const message = `the file cannot be created: ${messageOf(cause)}`
          throw configError([{ path: ['buckets', name, 'webhook', 'secretFile'], message }], { file, cause })
        },
      )
    created.set(missingFile, secret)
    completed.push({ ...bucket, webhook: { ...webhook, newSecret: secret, replacesSecret: true } })
  }
  const report = await declareBuckets(tree, { ...more, buckets: completed }, options)
  return {
    ...report,
    changed: report.changed || created.size > 0,
    done: [...report.done, ...[...created.keys()].map((path) => `The secret of the webhook is in ${path}`)],
    warnings: [...warnings, ...report.warnings],
  }
}
