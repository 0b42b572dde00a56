// For each command of a single store, the commands that do the same for a server. Capital letters stand for what is unknown. Pure.
import type { NamedBucket } from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'
import { namespaceOf } from '@backpack/protocol'
import { shellWord } from '@backpack/system'
import { basename } from 'node:path'
import { unescape } from 'node:querystring'
import { startCommandOf, type StartOptions } from '../../options/start-options.js'
import type { Attempt } from './attempt.js'

export interface KnownServer {
  readonly directory: string
  readonly buckets: ReadonlyMap<string, NamedBucket>
  /** The directories of its stores on this machine. */
  readonly disks: readonly string[]
  /** The newest index log of each disk. */
  readonly indexFiles?: readonly string[]
  readonly startOptions?: StartOptions | undefined
  /** The address of its S3 port. */
  readonly url?: string | undefined
}

const bucketsMax = 10

/** Returns lines to print. The commands among them are indented, and ready to be pasted. */
export function adviseCommands(attempt: Attempt, server: KnownServer): string[] {
  const { command, clue, given, options } = attempt
  const { directory, disks, buckets } = server
  const named = namedObject(attempt, server)
  const names = [...buckets.keys()]
  const bucket = named.bucket ?? (names.length === 1 ? names.join() : 'BUCKET')
  const object = `${bucket}/${named.key}`
  const prefix = named.key === '' ? [] : ['--prefix', named.key]
  const url = clue.kind === 'S3 port' ? new URL(clue.text).origin : (server.url ?? 'SERVER_URL')
  const again = (...words: string[]) => line('backpack', command, ...words, ...options)
  const onServer = (...words: string[]) => again(...words, '--file', directory)
  const onDisks = disks.map((disk) => again(disk))
  const hasTriedBucket =
    clue.kind === 'S3 port' && named.bucket !== undefined && given.files?.includes(bucket) !== true
  const transfer = (unsigned: string, copies: readonly (readonly [string, string])[]) => [
    ...(hasTriedBucket ? [] : ['If the bucket needs no key:', unsigned]),
    'If the bucket needs a key, use an S3 client, for example:',
    ...copies.map(([from, to]) => line('aws', 's3', 'cp', from, to, '--endpoint-url', url)),
  ]
  switch (command) {
    case 'serve':
      return ['To start the server:', `  ${startCommandOf(directory, server.startOptions)}`]
    case 'upload': {
      const files = given.files?.filter((file, at) => at === 0 || file !== bucket) ?? []
      const targetOf = (file: string) => `s3://${object}${given.name === undefined ? basename(file) : ''}`
      return transfer(
        again(...files, '--url', `${url}/${bucket}`),
        files.map((file) => [file, targetOf(file)]),
      )
    }
    case 'get':
      return transfer(again(object, '--url', url), [[`s3://${object}`, given.output ?? '-']])
    case 'list': {
      const offersAll = named.bucket === undefined && names.length > 0
      const folders = offersAll ? names.slice(0, bucketsMax) : [named.key === '' ? bucket : object]
      return ['To list a bucket:', ...folders.map((folder) => onServer(folder))]
    }
    case 'import':
      return [
        'To import into the bucket:',
        onServer(given.source ?? 'SOURCE', bucket, ...prefix),
        ...(clue.kind === 'bucket'
          ? [`To create a single store of that name, write ./${showName(clue.text)}.`]
          : []),
      ]
    case 'export':
      return ['To export the bucket:', onServer(bucket, given.target ?? 'TARGET', ...prefix)]
    case 'undelete':
      return ['For an object of the server:', onServer(object)]
    case 'erased':
      return ['For an object of the server:', again(directory, object)]
    case 'compact':
      return ['To compact the server, with all its buckets:', onServer()]
    case 'info': {
      const model = buckets.get(bucket)
      if (model === undefined) return ['Put the bucket before the name:', again(directory, object)]
      const stored = showName(shellWord(namespaceOf(model, 'photo') + named.key))
      return ['To look for the object on each disk:', ...onDisks.map((each) => `${each} -- ${stored}`)]
    }
    case 'dump-index':
      return [
        'To print the newest index log of each disk:',
        ...(server.indexFiles ?? []).map((file) => again(file)),
      ]
    case 'rebuild':
      return ['Stop the server. Then run the command for each of its disks:', ...onDisks]
    default:
      return ['Run the command for each disk of the server:', ...onDisks]
  }
}

/** The bucket may be given as the directory, in the URL, before the name, or after the files of an upload. */
function namedObject(
  { command, clue, given }: Attempt,
  { buckets }: KnownServer,
): { bucket?: string | undefined; key: string } {
  const { name = '', files = [] } = given
  if (clue.kind === 'bucket') {
    const start = clue.text.replace(/\/?$/, '/')
    const [bucket, ...path] = (name.startsWith(start) ? name : start + name).split('/')
    return { bucket, key: path.join('/') }
  }
  const folder =
    clue.kind === 'S3 port' ? unescape(new URL(clue.text).pathname).replace(/\/?$/, '/').slice(1) : ''
  if (command === 'upload' && folder === '')
    return { bucket: files.slice(1).find((file) => buckets.has(file)), key: name }
  const [first = '', ...rest] = (folder + name).split('/')
  const isBucket = rest.length > 0 && (folder !== '' || buckets.size === 0 || buckets.has(first))
  return isBucket ? { bucket: first, key: rest.join('/') } : { key: name }
}

function line(...words: readonly string[]): string {
  return `  ${showName(words.map(shellWord).join(' '))}`
}
