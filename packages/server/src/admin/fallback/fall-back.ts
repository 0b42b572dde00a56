// Takes over from a command for a single store that was meant for a server. It lists a bucket, or reads or restores an object itself, and
// otherwise prints the command that does the job.
import { readCluster } from '@backpack/cluster-model'
import { CliError, exitCodes, printNote, showName } from '@backpack/command-line'
import { placeOf } from '@backpack/coordinator/internal'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { parseStartOptions, readStartOptions, urlOf } from '../../options/start-options.js'
import { describeAddress } from '../cluster-options.js'
import { readConfiguration, withServer } from '../with-server.js'
import { adviseCommands, type KnownServer } from './advise-commands.js'
import type { Attempt } from './attempt.js'

const program = 'backpack'
const unknownServer: KnownServer = {
  directory: 'DATA_DIRECTORY',
  buckets: new Map(),
  disks: ['DISK'],
  indexFiles: ['INDEX_FILE'],
}

/** Returns the exit code of the work, or nothing if no server was meant. Throws CliError with the right command. */
export async function fallBack(tried: unknown, signal: AbortSignal): Promise<number | void> {
  const attempt = tried as Attempt
  const { command, clue, given } = attempt
  const server = await readServer(attempt).catch((error: unknown) => {
    if (command === 'list' && clue.kind === 'bucket' && !existsSync(clue.text)) throw error
    // A server that cannot be read must not prevent work on a single store, or hide the error of that work.
    return undefined
  })
  if (clue.kind === 'S3 port') {
    // The request has reached a bucket, so the address was right.
    if (attempt.failure?.includes('(NoSuchKey)') === true) return undefined
    const isThatServer = server?.url === new URL(clue.text).origin.replace('//localhost', '//127.0.0.1')
    throw refusal(attempt, isThatServer ? server : unknownServer)
  }
  if (clue.kind === 'directory') throw refusal(attempt, server ?? { ...unknownServer, directory: clue.text })
  if (server === undefined) return undefined
  const isInBucket = (path = '') => server.buckets.has(path.split('/')[0] ?? '')
  const note = `Using the server in ${showName(server.directory)}.`
  if (command === 'list' && clue.kind === 'bucket' && isInBucket(clue.text)) {
    if (existsSync(clue.text)) printNote(`The folder ${showName(clue.text)} is not a store. ${note}`)
    const { runList } = await import('../run/list.js')
    await runList({ ...given, program }, signal)
    return exitCodes.done
  }
  if (command === 'undelete' && clue.kind === 'no store' && isInBucket(given.name)) {
    printNote(note)
    const { runUndelete } = await import('../run/undelete.js')
    return (await runUndelete({ ...given, photo: given.name, program }, signal)) ?? exitCodes.done
  }
  if (command === 'get' && clue.kind === 'no store' && isInBucket(given.name)) {
    const { runGetObject } = await import('../run/read-object.js')
    await runGetObject({ ...given, program }, signal)
    return exitCodes.done
  }
  if (clue.kind === 'bucket' && !isInBucket(clue.text)) return undefined
  // An import into a path such as photos/2026 is a valid command for a single store, so it must not be refused.
  if (command === 'import' && clue.kind === 'bucket' && !server.buckets.has(clue.text)) {
    printNote(
      `Warning: This imports into a single store in ./${showName(clue.text)}, not into the server's bucket.`,
    )
    for (const line of adviseCommands(attempt, server)) printNote(line)
    return undefined
  }
  throw refusal(attempt, server)
}

/** Returns the exit code for success if the default server has this bucket. A server that cannot be read has none. */
export async function findBucket(given: unknown): Promise<number> {
  const model = await readConfiguration({ program }).catch(() => undefined)
  return model?.buckets.has((given as { bucket: string }).bucket) === true ? exitCodes.done : exitCodes.failed
}

function refusal(attempt: Attempt, server: KnownServer): CliError {
  const { command, clue, failure } = attempt
  const tried = showName(clue.text)
  const problem = {
    directory: `${tried} is the data directory of a server, not of a single store.`,
    bucket: `${tried} is ${clue.text.includes('/') ? 'in ' : ''}a bucket of the server, not the directory of a single store.`,
    'S3 port': `${tried} is an S3 address, not the address of a single store.`,
    'no store': `There is a server in ${showName(server.directory)}.`,
  }[clue.kind]
  const isPath = clue.kind === 'directory' || clue.kind === 'bucket'
  // The other errors only say that there is no store, but a transfer may have failed for a reason of its own.
  const showsFailure = !isPath && failure !== undefined && ['upload', 'get', 'import'].includes(command)
  const isUsage = isPath
    ? ['import', 'export'].includes(command)
    : command === 'list' && clue.kind === 'no store'
  return new CliError(showsFailure ? `${failure}\n${problem}` : problem, {
    advice: adviseCommands(attempt, server).join('\n'),
    exitCode: isUsage ? exitCodes.usage : exitCodes.failed,
  })
}

function readServer({ command, clue }: Attempt): Promise<KnownServer> {
  const file = clue.kind === 'directory' ? clue.text : undefined
  return withServer({ program, file }, async ({ tree, address }) => {
    const directory = dirname(describeAddress(address))
    const { buckets, servers } = await readCluster(tree)
    const places = [...servers.values()].map((node) => placeOf(node, directory))
    const disks = places.flatMap(({ place, isLocal }) => (isLocal ? place : []))
    const startOptions = parseStartOptions(await readStartOptions(tree))
    const indexFiles = command === 'dump-index' ? (await Promise.all(disks.map(newestIndexOf))).flat() : []
    return { directory, buckets, disks, indexFiles, startOptions, url: startOptions && urlOf(startOptions) }
  })
}

async function newestIndexOf(disk: string): Promise<string[]> {
  const folder = join(disk, 'volumes')
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.index'))
  return names
    .sort()
    .slice(-1)
    .map((name) => join(folder, name))
}
