// Notices that a command for a single store was meant for a server. It looks only after the command has failed, so a command line
// that works on a store never changes its meaning. admin/fallback/fall-back.ts then does the work, or prints the right command.
import { type Command, exitCodes, nameOf, unmarkDashes } from '@backpack/command-line'
import { codeOf } from '@backpack/protocol'
import { defaultUrl } from '@backpack/transfer'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Attempt, Clue } from '../../admin/fallback/attempt.js'
import { loadOwnerWork } from './load-work.js'
import { defaultServer, hasDefaultServer, isServer } from './server-or-store.js'

type Given = Attempt['given']
type Declaration = Pick<Command, 'usage' | 'options'>

export const storeGroup = 'Only for a single store:'

/** These options say how to reach the single store, so a command for the server does not repeat them. */
const addressOption = /^(?:url|cluster-secret-file|redis.*)$/

export function withServerFallback(command: Command): Command {
  return {
    ...command,
    async load() {
      const work = await command.load()
      return async (typed, signal) => {
        const parsed = (await meansBucket(command, unmarkDashes(typed) as Given, signal))
          ? { ...(typed as object), file: defaultServer() }
          : typed
        const given = unmarkDashes(parsed) as Given
        const afterFailure = async (error?: Error) => {
          const clue = signal.aborted ? undefined : await findClue(nameOf(command), { given, error }, signal)
          return clue && fallBack(command, { given, clue, failure: error?.message }, signal)
        }
        let exitCode: number | void
        try {
          exitCode = await work(parsed, signal)
        } catch (error) {
          const handled = await afterFailure(error as Error)
          if (handled === undefined) throw error
          return handled
        }
        if (exitCode === exitCodes.failed) await afterFailure()
        return exitCode
      }
    },
  }
}

/**
 * Whether an export that would fail for a single store names a bucket of the default server. An import needs --file, because the same
 * line creates a single store where there is no such bucket.
 */
async function meansBucket(command: Declaration, given: Given, signal: AbortSignal): Promise<boolean> {
  const { directory = '', file } = given
  if (nameOf(command) !== 'export' || file !== undefined || clueInPath(directory)?.kind !== 'bucket')
    return false
  const options = Object.entries(command.options ?? {})
  if (options.some(([key, option]) => option.group === storeGroup && given[key] !== option.default))
    return false
  const work = await loadOwnerWork('find bucket').catch(ignoreMissingPackage)
  return (await work?.({ bucket: directory.split('/')[0] }, signal)) === exitCodes.done
}

/** The store's package also works alone. */
function ignoreMissingPackage(error: unknown): undefined {
  if (codeOf(error) !== 'PACKAGE_MISSING') throw error
}

/** For an import or export, before it begins. `backpack import uploads photos` would not fail, but create a store in ./photos. */
export async function refuseMistakenStore(
  command: Declaration,
  parsed: unknown,
  signal: AbortSignal,
): Promise<void> {
  const given = unmarkDashes(parsed) as Given
  const clue = given.directory === undefined ? undefined : clueInPath(given.directory)
  if (clue === undefined || (clue.kind === 'bucket' && existsSync(clue.text))) return
  await fallBack(command, { given, clue }, signal)
}

async function findClue(
  command: string,
  { given, error }: { given: Given; error: (Error & { exitCode?: number; code?: string }) | undefined },
  signal: AbortSignal,
): Promise<Clue | undefined> {
  const { directory, file, url = defaultUrl } = given
  // A bucket accepts arguments that a store refuses, such as a name after --after.
  if (error?.exitCode === exitCodes.usage && command !== 'list') return undefined
  if (file !== undefined) return command === 'dump-index' ? clueInPath(file) : undefined
  // With one argument, these commands have worked on the server.
  if (['info', 'erased'].includes(command) && given.name === undefined) return undefined
  if (directory !== undefined) {
    // These commands create a missing store, so most of their errors are not about the directory.
    if (['serve', 'import'].includes(command) && error?.code !== 'DIRECTORY_NOT_EMPTY') return undefined
    const clue = clueInPath(directory)
    // These commands have worked on the server itself, so their failure has another cause.
    const hasServerForm = ['compact', 'erased', 'undelete'].includes(command)
    return hasServerForm && clue?.kind === 'directory' ? undefined : clue
  }
  // The error of `upload` already names the command for a directory. Only a directory exists with a slash after its name.
  if (given.files?.every((path) => existsSync(`${path}/`)) === true) return undefined
  if (url !== defaultUrl) {
    const { isS3Port } = await import('./is-s3-port.js')
    return (await isS3Port(url, signal)) ? { kind: 'S3 port', text: url } : undefined
  }
  // Only `upload` and `get` have the default filled in. The user of another command has asked for that very store.
  const isDefault =
    ['upload', 'get'].includes(command) || (given.url === undefined && ['list', 'undelete'].includes(command))
  const lacksStore =
    command === 'list' || (error?.cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED'
  return isDefault && lacksStore && hasDefaultServer() ? { kind: 'no store', text: url } : undefined
}

function clueInPath(path: string): Clue | undefined {
  if (isServer(path, false)) return { kind: 'directory', text: path }
  const [first = ''] = path.split('/')
  const mayBeBucket = /^\w/.test(first) && ![path, first].some((each) => existsSync(join(each, 'store.json')))
  return mayBeBucket && hasDefaultServer() ? { kind: 'bucket', text: path } : undefined
}

/** Returns nothing if no server was meant after all. */
async function fallBack(
  command: Declaration,
  found: Omit<Attempt, 'command' | 'options'>,
  signal: AbortSignal,
): Promise<number | void> {
  const attempt: Attempt = { ...found, command: nameOf(command), options: optionWords(command, found.given) }
  const work = await loadOwnerWork('fall back').catch(ignoreMissingPackage)
  return work?.(attempt, signal)
}

function optionWords({ options = {} }: Declaration, given: Given): string[] {
  return Object.entries(options).flatMap(([name, option]) => {
    const value = given[name] as string | string[] | boolean | undefined
    if (value === undefined || value === false || value === option.default || addressOption.test(name))
      return []
    if (value === true) return `--${name}`
    return [value]
      .flat()
      .flatMap((each) => (each.startsWith('-') ? `--${name}=${each}` : [`--${name}`, each]))
  })
}
