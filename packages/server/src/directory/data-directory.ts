// The files of a server's data directory, apart from its stores. docs/design/formats/store-directory.md lists them.
import { ClusterError, Secret } from '@backpack/protocol'
import {
  closeToOthers,
  makeDirectory,
  parseJson,
  privateDirectoryMode,
  readSecret,
  replacePrivateFile,
  runningFilePrefix,
} from '@backpack/system'
import { growthFile } from '@backpack/coordinator/internal'
import { type Member, readMemberFile } from '@backpack/cluster-model'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { access, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'

export const dataFiles = {
  model: 'cluster.json',
  queue: 'queue',
  spool: 'spool',
  /** The prefix of the lock file of a command that has opened the stopped server. */
  commandLock: 'command',
  clusterSecret: 'cluster-secret',
  /** Of a member: the prefix of its lock file, the password of Redis, and its copy of the configuration in ZooKeeper. */
  memberLock: 'member',
  redisPassword: 'redis-password',
  savedModel: 'saved-cluster.json',
  /** Of a member: the configuration before its migration, or before ZooKeeper was restored. */
  formerModel: 'former-cluster.json',
  /** The disks and replicas that options have ever added. */
  added: 'added.json',
  /** The progress of a long start. */
  opening: 'opening.json',
  /** The prefix of the file that counts the crashes in a row. A clean stop removes it. */
  running: runningFilePrefix,
  /** Daily samples of the used space. */
  growth: growthFile,
  /** The daily traffic and sizes of the buckets. */
  traffic: 'traffic',
  /** Not `.ballast`: after a takeover, a store has the same directory. */
  ballast: '.server-ballast',
  /** Marks the target of `backpack backup`. */
  backup: 'backup.json',
  /** The prefix of the lock file of a backup or restore. */
  backupLock: 'backup-lock',
  /** An empty file that marks the result of `restore --drill`. */
  drill: 'drill',
  /** Marks a directory whose model has moved to ZooKeeper. */
  migrated: 'migrated.json',
  /** The image configuration that a takeover or restore has written out. */
  images: 'images.json',
  /** The files of the watermarks that a restore has written out. */
  marks: 'marks',
  /** After a takeover: the addresses at which the replaced server expects its replicas. */
  successor: 'successor.json',
  /** In a store's directory: its identity. */
  store: 'store.json',
  /** In a store's directory: its copy of the model. */
  modelCopy: 'model.json',
} as const

/** For locks, the queue and the model. Each store has ballast of its own. */
export const ballastBytes = 8 * 1024 ** 2

/** What a new disk has, or what a file manager leaves in a folder that it has shown. */
const systemEntries = [
  'lost+found',
  '.DS_Store',
  '.fseventsd',
  '.Spotlight-V100',
  '.Trashes',
  '$RECYCLE.BIN',
  'System Volume Information',
  'desktop.ini',
]

const addedSchema = z.object({ format: z.literal(1), places: z.array(z.string()) })

/** `advice` says what to do. */
export function refuseStart(problem: string, advice: string): never {
  throw new ClusterError('START_REFUSED', `${problem}.\n${advice}`)
}

/** `error` is that of a write below `directory`, unless it names another path. */
export function describeFullDisk(error: unknown, directory: string): string {
  return `The disk of ${(error as NodeJS.ErrnoException).path ?? directory} is full`
}

/** Throws START_REFUSED. */
export async function refuseBackupOrMigrated(directory: string): Promise<void> {
  const has = (file: string) => existsSync(join(directory, file))
  if (has(dataFiles.backup)) {
    const manifest = await readFile(join(directory, dataFiles.backup), 'utf8').catch(() => '')
    if (z.object({ state: z.literal('restoring') }).safeParse(parseJson(manifest)).success)
      refuseStart(
        `The restore to ${directory} has not finished`,
        `Run it again with the same options, such as --drill or --disk: backpack restore <backup> ${directory}`,
      )
    refuseStart(
      `${directory} is a backup, and serving it would change it`,
      `Restore it: backpack restore ${directory} <new directory>`,
    )
  }
  if (has(dataFiles.migrated)) {
    refuseStart(
      `The cluster configuration of ${directory} has moved to ZooKeeper`,
      'Run its stores with `backpack serve`, and start backpack-coordinator and backpack-replicator.',
    )
  }
}

/** Undefined unless it is the data directory of a member. Throws TREE_DAMAGED. */
export function readMember(directory: string): Member | undefined {
  return readMemberFile(join(directory, dataFiles.model))
}

export async function makeDataDirectory(directory: string): Promise<void> {
  await makeDirectory(directory, privateDirectoryMode)
  for (const own of [directory, join(directory, dataFiles.spool)]) await closeToOthers(own)
}

/** What is in the directory, apart from ballast, which `rm *` leaves, and the files of a run that was killed before its first manifest. */
export function entriesOf(directory: string): string[] {
  if (!existsSync(directory)) return []
  const ignored = [...systemEntries, dataFiles.ballast, '.ballast', `${dataFiles.backup}.tmp`]
  return readdirSync(directory).filter(
    (name) => !ignored.includes(name) && !name.startsWith(`${dataFiles.backupLock}-`),
  )
}

/** The secret that the directory records. Throws SecretError. */
export function readDirectorySecret(directory: string): Promise<Secret | undefined> {
  const file = join(directory, dataFiles.clusterSecret)
  return readSecret({
    file: existsSync(file) ? file : undefined,
    environment: undefined,
    noun: 'cluster secret',
  })
}

/** Records a given secret, so that admin commands and later starts find it. Generates one if there is none. */
export async function keepClusterSecret(directory: string, given: Secret | undefined): Promise<Secret> {
  const recorded = await readDirectorySecret(directory)
  const secret = given ?? recorded ?? new Secret(randomBytes(32).toString('hex'))
  if (secret.revealAll() !== recorded?.revealAll()) {
    refuseCommentSecret(secret)
    await replacePrivateFile(join(directory, dataFiles.clusterSecret), `${secret.revealAll()}\n`)
  }
  return secret
}

/** In a file, such a line would be a comment. */
export function refuseCommentSecret(secret: Secret): void {
  if (secret.all.some((each) => each.reveal().startsWith('#')))
    refuseStart('The cluster secret begins with #', 'Use another one, such as `openssl rand -hex 32` prints.')
}

/** An option adds its disk or replica once. If an operator replaces or removes that later, the option must not add it again. */
export async function readAddedPlaces(directory: string): Promise<string[]> {
  const file = join(directory, dataFiles.added)
  if (!existsSync(file)) return []
  try {
    return addedSchema.parse(JSON.parse(await readFile(file, 'utf8'))).places
  } catch {
    refuseStart(
      `${file} cannot be read`,
      'Remove it, and the --disk and --replica options of copies that you have replaced.',
    )
  }
}

export function writeAddedPlaces(directory: string, places: readonly string[]): Promise<void> {
  return replacePrivateFile(join(directory, dataFiles.added), `${JSON.stringify({ format: 1, places })}\n`)
}

/** Unlike existsSync(), it does not stop the process while a disk hangs. */
export function isPresent(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  )
}

/** Undefined if there is no store. `uuid` is undefined for one of version 1.0, and if the file cannot be read. */
export async function readStoreIdentity(
  path: string,
): Promise<{ uuid?: string | undefined; createdAt?: string | undefined } | undefined> {
  const file = join(path, dataFiles.store)
  if (!(await isPresent(file))) return undefined
  try {
    return z
      .object({ uuid: z.string().optional(), createdAt: z.string().optional() })
      .parse(JSON.parse(await readFile(file, 'utf8')))
  } catch {
    // Store.open() names the cause.
    return {}
  }
}
