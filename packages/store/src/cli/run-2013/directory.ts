// The work of the commands of 2013 that take a data directory or one of its files.
import {
  CliError,
  printLine,
  showName,
  toJson,
  printLines,
  parseArguments,
  printNote,
  wholeNumberArgument,
  portArgument,
} from '@backpack/command-line'
import { countOf } from '@backpack/system'
import { StoreError } from '../../errors.js'
import { openWritable, openReadOnly, refuseDirectoryOf2013 } from '../open-store.js'
import { describeBlob } from '../describe-blob.js'
import { readIndex, recordLine } from '../read-index.js'
import type { StoreOptions } from '../../engine/options.js'
import { restoreKeys } from './restore-keys.js'
import { keyMapOf } from '../key-map-arguments.js'

const volumeIdArgument = wholeNumberArgument({ min: 1, max: 2 ** 20 - 1 })

const defaultRedisPort = '6379'

export async function add([path = '', redisHost, redisPort]: readonly string[]): Promise<void> {
  const keyMap = await keyMapOf2013(redisHost, redisPort)
  refuseDirectoryOf2013(path)
  await using store = await openWritable(path, { quiet: false, keyMap }).catch(explainLock)
  printLine(`Successfully registered file #${await store.addVolume()}`)
}

function explainLock(error: unknown): never {
  if (!(error instanceof StoreError) || error.code !== 'DIRECTORY_LOCKED') throw error
  throw new CliError(error.message, {
    advice: 'A running store opens its next volume by itself when one is full: there is no need to add any.',
    cause: error,
  })
}

export async function list([path = '', redisHost, redisPort]: readonly string[]): Promise<void> {
  const keyMap = await keyMapOf2013(redisHost, redisPort)
  await using store = await openReadOnly(path, { quiet: false, keyMap })
  const { volumes } = await store.stats()
  for (const { id, sizeBytes, writable } of volumes) printLine(`${id} ${sizeBytes} ${writable ? 0 : 1}`)
}

export async function getFileInfo([
  path = '',
  name = '',
  redisHost,
  redisPort,
]: readonly string[]): Promise<void> {
  const keyMap = await keyMapOf2013(redisHost, redisPort)
  await using store = await openReadOnly(path, { quiet: false, keyMap })
  const info = await store.head(name)
  if (info === undefined) throw new CliError(`There is no blob named ${showName(name)}.`)
  printLine(`Value: ${toJson(describeBlob(info))}`)
}

export function dumpLog([file = '']: readonly string[], signal: AbortSignal): Promise<void> {
  return printLines(lines(file), signal)
}

async function* lines(file: string) {
  for await (const record of readIndex(file)) {
    if (!record.damage) yield recordLine(record)
  }
}

export async function restoreFromLog(
  [path = '', id = '', redisHost, redisPort]: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const volumeId = parseArguments(volumeIdArgument, id)
  const keyMap = await keyMapOf2013(redisHost, redisPort)
  if (keyMap.kind === 'table') {
    await recoverIndex(path, volumeId)
    return
  }
  const restored = await restoreKeys(path, {
    keyMap,
    volumeId,
    signal,
    onRestore: (name) => printLine(`No record in redis for ${showName(name)}, restoring..`),
  })
  printNote(`Restored ${countOf(restored, 'name')}.`)
}

/** The embedded key map exists only in memory and is filled from the index logs. Opening a store repairs these logs. */
async function recoverIndex(path: string, volumeId: number): Promise<void> {
  const keyMap: StoreOptions['keyMap'] = { kind: 'table' }
  const store = await openWritable(path, { quiet: false, keyMap })
  const report = store.recovery.find((each) => each.volumeId === volumeId)
  await store.close()
  if (report === undefined) throw new CliError(`There is no volume ${volumeId} in ${path}.`)
  const { adopted, indexRewritten } = report
  const found = indexRewritten
    ? `The index log of volume ${volumeId} was missing or unusable and is written anew`
    : `The index log of volume ${volumeId} is in order`
  printLine(`${found}; ${countOf(adopted, 'needle')} added to it.`)
  printNote('No Redis is given: the embedded key map is stored nowhere, a store fills it at every start.')
}

/**
 * Reads [redis host] [redis port] at the end of a command's arguments. Without them the embedded key map is used. The password
 * and TLS come from the environment. Throws CliError if the port is not valid, and like keyMapOf().
 */
async function keyMapOf2013(
  host: string | undefined,
  port: string = defaultRedisPort,
): Promise<NonNullable<StoreOptions['keyMap']>> {
  if (host === undefined) return keyMapOf({})
  return keyMapOf({ redis: { host, port: parseArguments(portArgument, port) } })
}
