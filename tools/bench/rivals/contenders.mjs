// The servers that are compared.
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { startBareStore, startCluster, startOneProcess } from './backpack.mjs'
import { startGarage } from './garage.mjs'
import { startSeaweedFs } from './seaweedfs.mjs'
/** @import { ProgramName, Scope } from '../types.js' */

/**
 * Starts a server with an empty, private bucket. `pids` are all its daemons. Only Backpack comes from `checkout`.
 * @typedef {(place: { work: string, checkout: string }, scope: Scope) => Promise<{ port: number, pids: number[] }>} Start
 * @typedef {{ label: string, role: 'ours' | 'rival' | 'bare', copies: number, memoryBytes: number, programs: ProgramName[], start: Start }} Kind
 * @typedef {Kind & Awaited<ReturnType<Start>> & { folder: string }} Contender
 */

/** @type {ProgramName[]} */
const programs = ['redis', 'zookeeper']

/** @type {Record<string, Kind>} */
export const kinds = {
  one: { label: 'one shard', role: 'ours', copies: 2, memoryBytes: 0.7e9, programs, start: startCluster(1) },
  three: {
    label: 'three shards',
    role: 'ours',
    copies: 2,
    memoryBytes: 1.2e9,
    programs,
    start: startCluster(3),
  },
  seaweedfs: {
    label: 'SeaweedFS',
    role: 'rival',
    copies: 2,
    memoryBytes: 1e9,
    programs: ['seaweedfs'],
    start: startSeaweedFs,
  },
  garage: {
    label: 'Garage',
    role: 'rival',
    copies: 2,
    memoryBytes: 0.3e9,
    programs: ['garage'],
    start: startGarage,
  },
  start: {
    label: 'backpack start',
    role: 'ours',
    copies: 1,
    memoryBytes: 0.4e9,
    programs: [],
    start: startOneProcess,
  },
  store: {
    label: 'a bare store',
    role: 'bare',
    copies: 1,
    memoryBytes: 0.1e9,
    programs: [],
    start: startBareStore,
  },
}

/** The key of the same contender from the checkout of --earlier. @param {string} key */
export const earlierKey = (key) => `${key}-earlier`

/** @param {{ work: string, earlier?: string | undefined }} context @param {[string, Kind][]} chosen @param {Scope} scope */
export async function startContenders({ work, earlier }, chosen, scope) {
  /** @type {Record<string, Contender>} */
  const contenders = {}
  /** @param {string} key @param {Kind} kind @param {string} checkout */
  const add = async (key, kind, checkout) => {
    const folder = scope.directory(join(work, key))
    const { port, pids } = await kind.start({ work: folder, checkout }, scope)
    contenders[key] = { ...kind, port, pids, folder }
  }
  for (const [key, kind] of chosen) {
    await add(key, kind, workspaceRoot)
    if (earlier !== undefined && kind.role === 'ours')
      await add(earlierKey(key), { ...kind, label: `${kind.label}, earlier` }, earlier)
  }
  return contenders
}
