// The servers that are compared.
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { startBareStore, startCluster, startMachines, startOnDisks, startWith } from './backpack.mjs'
import { startGarage } from './garage.mjs'
import { startSeaweedFs, startWeedServer } from './seaweedfs.mjs'
/** @import { ProgramName, Scope } from '../types.js' */

/**
 * Starts a server with an empty, private bucket. `pids` are all its daemons. Only Backpack comes from `checkout`.
 * @typedef {(place: { work: string, checkout: string }, scope: Scope) => Promise<{ port: number, pids: number[] }>} Start
 * A contender takes part in the rows of its `group`, and the others in those of the clusters. `parts` share its requests.
 * @typedef {{ label: string, group?: 'http' | 'https' | 'https-two', workers?: string | undefined, parts?: number, role: 'ours' | 'rival' | 'bare', copies: number, memoryBytes: number, programs: ProgramName[], start: Start }} Kind
 * @typedef {Kind & Awaited<ReturnType<Start>> & { folder: string }} Contender
 */

/** @type {ProgramName[]} */
const programs = ['redis', 'zookeeper']

/** @type {Record<string, Kind>} */
export const kinds = {
  two: {
    label: '2 disks',
    role: 'ours',
    copies: 2,
    memoryBytes: 0.3e9,
    programs: [],
    start: startOnDisks(2),
  },
  wide: {
    label: '24 disks',
    role: 'ours',
    copies: 2,
    memoryBytes: 0.7e9,
    programs: [],
    start: startOnDisks(24),
  },
  machines: {
    label: 'two machines',
    role: 'ours',
    copies: 2,
    memoryBytes: 0.7e9,
    programs,
    start: startMachines,
  },
  one: { label: 'one shard', role: 'ours', copies: 2, memoryBytes: 0.7e9, programs, start: startCluster(1) },
  three: {
    label: 'three shards',
    parts: 3,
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
  // Only the rows of SDKs use these two.
  'two-tls': {
    label: '2 disks',
    group: 'https-two',
    role: 'ours',
    copies: 2,
    memoryBytes: 0.3e9,
    programs: ['openssl'],
    start: startOnDisks(2, { isTls: true }),
  },
  'seaweedfs-tls': {
    label: 'SeaweedFS',
    group: 'https-two',
    role: 'rival',
    copies: 2,
    memoryBytes: 1e9,
    programs: ['openssl', 'seaweedfs'],
    start: (place, scope) => startSeaweedFs(place, scope, { isTls: true }),
  },
  ...serverKinds('http', ''),
  ...serverKinds('https', '-tls'),
  store: {
    label: 'a bare store',
    group: 'http',
    role: 'bare',
    copies: 1,
    memoryBytes: 0.1e9,
    programs: [],
    start: startBareStore,
  },
}

/** The single servers, with one copy. @param {'http' | 'https'} group @param {string} suffix @returns {Record<string, Kind>} */
function serverKinds(group, suffix) {
  const isTls = group === 'https'
  /** @type {Pick<Kind, 'group' | 'copies' | 'programs'>} */
  const shared = { group, copies: 1, programs: ['openssl'] }
  /** @param {number} memoryBytes @param {string} [workers] @returns {Kind} */
  const ours = (memoryBytes, workers) => ({
    ...shared,
    label: workers === undefined ? 'backpack start' : `--workers ${workers}`,
    role: 'ours',
    workers,
    parts: Number(workers) || 1,
    memoryBytes,
    start: startWith({ isTls, workers }),
  })
  return {
    [`start${suffix}`]: ours(0.2e9),
    [`auto${suffix}`]: ours(0.4e9, 'auto'),
    [`pair${suffix}`]: ours(0.5e9, '2'),
    [`eight${suffix}`]: ours(1e9, '8'),
    [`weed${suffix}`]: {
      ...shared,
      label: 'weed server',
      role: 'rival',
      memoryBytes: 0.7e9,
      programs: ['openssl', 'seaweedfs'],
      start: startWeedServer({ isTls }),
    },
  }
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
    if (earlier !== undefined && kind.role === 'ours' && kind.workers === undefined)
      await add(earlierKey(key), { ...kind, label: `${kind.label}, earlier` }, earlier)
  }
  return contenders
}
