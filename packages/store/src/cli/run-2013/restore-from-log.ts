import {
  CliError,
  countOf,
  parseArguments,
  printLine,
  printNote,
  showName,
  wholeNumberArgument,
} from '@backpack/command-line'
import { keyMapOf2013 } from './redis-arguments.js'
import type { StoreOptions } from '../../engine/options.js'
import { openWritable } from '../open-store.js'
import { restoreKeys } from '../restore-keys.js'

const volumeIdArgument = wholeNumberArgument({ min: 1, max: 2 ** 20 - 1 })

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
