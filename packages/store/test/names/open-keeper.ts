// Runs the name index of a closed store in the test's process, where the test controls the clock and can count reads.
import { ClassicLevel } from 'classic-level'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type ListOptions, pageQueryOf } from '../../src/names/list-options.js'
import { NameKeeper } from '../../src/names/name-keeper.js'
import { volumeFileName } from '../../src/engine/volume/volume-file.js'

export function openKeeper(storePath: string, path: string) {
  const volumesPath = join(storePath, 'volumes')
  const sizeOf = (name: string) => statSync(join(volumesPath, name)).size
  const failures: string[] = []
  const onFailure = (reason: string) => void failures.push(reason)
  const keeper = new NameKeeper({ Level: ClassicLevel, path, volumesPath, uuid: 'store', onFailure })
  onTestFinished(() => keeper.close())
  const logs = readdirSync(volumesPath).filter((name) => name.endsWith('.index'))
  const volumes = logs.map((name) => {
    const id = Number.parseInt(name, 10)
    return { id, identity: '', logBytes: sizeOf(name), endBytes: sizeOf(volumeFileName(id)) }
  })
  keeper.follow(volumes, { isShort: false })
  /** Undefined if the listing is refused. */
  const list = async (options: ListOptions = {}) => {
    const query = pageQueryOf(options)
    return (await keeper.list(query))?.page.names.map((name) => query.prefix + name)
  }
  return { keeper, list, failures }
}
