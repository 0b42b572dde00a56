// Opens the place of a backup, for the commands that write or read it.
import { pathArgument, readSecretOf, usageError } from '@backpack/command-line'
import { detailOf } from '@backpack/protocol'
import { exists, spaceOf, untilDiskResponds } from '@backpack/system'
import { checkLocalPath, explainRemote, s3Arguments, s3FolderOf, S3Photos } from '@backpack/transfer'
import { stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import type * as z from 'zod'
import { dataFiles, entriesOf } from '../directory/data-directory.js'
import { checkingEncryption } from './check-encryption.js'
import { checkDestination, type Claim, claimDirectory } from './claim-directory.js'
import { spareManifest } from './manifest.js'
import { bucketFiles, storedObjects } from './off-site/bucket-files.js'
import { claimFolder, lockFolder } from './off-site/claim-folder.js'
import { encryptedFiles, type StoredFiles } from './off-site/encrypted-files.js'
import { BackupKey } from './off-site/encryption.js'
import { ObjectReader } from './off-site/object-reader.js'
import type { BackupFiles } from './volumes/backup-files.js'
import { directoryFiles } from './volumes/directory-files.js'

export const keyVariable = 'BACKPACK_BACKUP_KEY'
const keyAdvice = 'To create one: (umask 077; openssl rand -hex 32 > backup.key)'
const forgeryAdvice = 'If it should be encrypted, somebody has replaced it: do not restore it.'
const retryMs = 120_000
const damagedAfterMs = 30_000
const probedPaths = [dataFiles.backup, spareManifest]
const connectionsMax = 16
const noRetries = () => ({ pause: () => Promise.resolve(false) })

/** To be spread into the schema of the command. */
export const targetShape = { backupKeyFile: pathArgument.optional(), ...s3Arguments }

export type TargetArguments = z.output<z.ZodObject<typeof targetShape>>

/** The options again, for another command on the same target. */
export function targetWords({ backupKeyFile, s3Endpoint, s3Region }: TargetArguments): string[] {
  const options = { 'backup-key-file': backupKeyFile, 's3-endpoint': s3Endpoint, 's3-region': s3Region }
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]))
}

export interface Target {
  /** As the user gave it. */
  readonly name: string
  /** The same for every way to write it. */
  readonly id: string
  readonly isOffSite: boolean
  readonly files: BackupFiles
  /** Some entry that it has, apart from locks. Undefined if it is empty. */
  readonly anyEntry: () => Promise<string | undefined>
  /** Undefined for a bucket. */
  readonly freeBytes: () => Promise<number | undefined>
  /** Makes one small request. A refusal counts as a response. Never rejects, but waits for as long as a disk hangs. */
  readonly responds: () => Promise<boolean>
  /** Whether it is a bucket that keeps the versions of deleted objects. Known once it is claimed. */
  readonly isVersioned: () => boolean
  /** Refuses a target that cannot be created, or overlaps one of these directories. */
  readonly check: (sources: readonly string[]) => void
  /** Creates it if it is missing, and keeps other backups out of it. `stores` are the local directories of the photos. */
  readonly claim: (stores: readonly string[]) => Promise<Claim>
}

interface TargetOptions extends TargetArguments {
  readonly signal: AbortSignal
  /** The command does not write. A directory may then be the downloaded copy of an encrypted backup. */
  readonly isReadOnly?: boolean
}

/** Sends no request before `work` does. Errors of an S3 service become CliErrors that name it. */
export async function withTarget<Result>(
  name: string,
  { signal, isReadOnly = false, ...args }: TargetOptions,
  work: (target: Target) => Promise<Result>,
): Promise<Result> {
  if (!/^\w+:\/\//.test(name)) {
    checkLocalPath(name)
    if ((args.s3Endpoint ?? args.s3Region) !== undefined)
      throw usageError('s3-endpoint, s3-region: only with s3://')
    if (!isReadOnly && args.backupKeyFile !== undefined)
      throw usageError('backup-key-file: only with s3://. A backup to a directory is not encrypted.')
    return work({
      name,
      id: resolve(name),
      isOffSite: false,
      files: localFiles(name, isReadOnly ? await readKey(args.backupKeyFile) : undefined),
      anyEntry: () => Promise.resolve(entriesOf(name)[0]),
      freeBytes: async () => (await spaceOf(name)).freeBytes,
      async responds() {
        // The first run creates the directory.
        await untilDiskResponds((await exists(name)) ? name : dirname(resolve(name)))
        return true
      },
      isVersioned: () => false,
      check: (sources) => checkDestination(name, sources),
      claim: (stores) => claimDirectory(name, signal, stores),
    })
  }
  const { address, folder } = await s3FolderOf(name, args)
  const key = await readKey(args.backupKeyFile)
  if (key === undefined)
    throw usageError(
      `A backup at an s3:// location is encrypted: give its key with --backup-key-file or ${keyVariable}.\n${keyAdvice}`,
    )
  const objects = new S3Photos(address, { connectionsMax, waitMs: retryMs, signal })
  const location = { folder, name: `s3://${address.bucket}/${folder}`, signal }
  const place = {
    ...location,
    objects,
    reader: new ObjectReader(objects, { ...location, probedPaths, retryMs, damagedAfterMs }),
  }
  try {
    return await work({
      name,
      id: `${place.name} at ${address.endpoint.host}`,
      isOffSite: true,
      files: checkingEncryption(bucketFiles(place, key), {
        stored: storedObjects(place),
        hasKey: true,
        advice: `If you have uploaded a backup directory, download it, and restore that without a key. ${forgeryAdvice}`,
      }),
      async anyEntry() {
        for await (const entry of objects.list(folder, signal)) {
          const path = 'sizeBytes' in entry ? entry.name.slice(folder.length) : 'an object without a size'
          // A web interface creates a folder as an empty object.
          if (path !== '' && !path.startsWith(lockFolder)) return path
        }
        return undefined
      },
      freeBytes: () => Promise.resolve(undefined),
      responds: () =>
        objects.get(folder + dataFiles.backup, { method: 'HEAD', retries: noRetries }).then(
          () => true,
          (error: unknown) => detailOf(error, 'status') !== undefined,
        ),
      isVersioned: () => objects.isVersioned,
      check: () => undefined,
      claim: (stores) => claimFolder(place, stores),
    })
  } catch (error) {
    throw explainRemote(error, address.endpoint)
  } finally {
    await objects.close()
  }
}

function localFiles(directory: string, key: BackupKey | undefined): BackupFiles {
  const files = directoryFiles(directory)
  const stored: StoredFiles = {
    ...files,
    async open(path, range) {
      const { size: sizeBytes } = await stat(files.nameOf(path))
      const { start = 0, end = sizeBytes - 1 } = range ?? {}
      const slice = { offsetBytes: start, lengthBytes: end + 1 - start, fileBytes: sizeBytes }
      return { body: files.read(path, slice), sizeBytes }
    },
  }
  if (key === undefined) {
    const advice = `It is a copy of an off-site backup, and takes no further backups. To restore it, give its key with --backup-key-file or ${keyVariable}.`
    return checkingEncryption(files, { stored, hasKey: false, advice })
  }
  const advice = `If it was backed up to a directory, leave out --backup-key-file, and unset ${keyVariable}. ${forgeryAdvice}`
  return checkingEncryption(encryptedFiles(stored, key), { stored, hasKey: true, advice })
}

async function readKey(file: string | undefined): Promise<BackupKey | undefined> {
  const secret = await readSecretOf({
    file,
    environment: process.env[keyVariable],
    noun: 'backup key',
    bytesMin: 1,
  })
  if (secret === undefined) return undefined
  const digits = secret.revealAll().trim()
  if (!/^[0-9a-f]{64}$/i.test(digits))
    throw usageError(`The backup key must be one line of 64 hexadecimal digits.\n${keyAdvice}`)
  return new BackupKey(Buffer.from(digits, 'hex'))
}
