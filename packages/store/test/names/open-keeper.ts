// Runs the name index of a closed store in the test's process, where the test controls the clock and can count reads.
import { ClassicLevel } from 'classic-level'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type ListOptions, pageQueryOf, parseLines } from '../../src/names/list-options.js'
import { IndexKeeper } from '../../src/indexes/index-keeper.js'
import { nameKind } from '../../src/names/name-kind.js'
import { volumeFileName } from '../../src/engine/volume/volume-file.js'

/** With `logBytes`, it follows the logs only up to this length, until `follow` is called. */
export function openKeeper(storePath: string, path: string, logBytes?: number) {
  const volumesPath = join(storePath, 'volumes')
  const sizeOf = (name: string) => statSync(join(volumesPath, name)).size
  const failures: string[] = []
  const onFailure = (reason: string) => void failures.push(reason)
  const keeper = new IndexKeeper({
    kind: nameKind,
    Level: ClassicLevel,
    path,
    volumesPath,
    uuid: 'store',
    onFailure,
  })
  onTestFinished(() => keeper.close())
  const logs = readdirSync(volumesPath).filter((name) => name.endsWith('.index'))
  const volumes = logs.map((name) => {
    const id = Number.parseInt(name, 10)
    return { id, identity: '', logBytes: sizeOf(name), endBytes: sizeOf(volumeFileName(id)) }
  })
  const follow = (bytes?: number) =>
    keeper.follow(
      volumes.map((volume) => ({ ...volume, logBytes: bytes ?? volume.logBytes })),
      { isShort: false },
    )
  follow(logBytes)
  /** Undefined if the listing is refused. */
  const list = async (options: ListOptions = {}) => {
    const lines = await keeper.query({ query: pageQueryOf(options), format: { kind: 'lines' } })
    return lines === undefined
      ? undefined
      : parseLines(lines as string).map((entry) => ('name' in entry ? entry.name : entry.prefix))
  }
  return { keeper, list, follow, failures }
}
