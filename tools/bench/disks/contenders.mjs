// The servers that are compared, and where they expect their disks.
import { join } from 'node:path'
import { required } from '../lists.mjs'
import { diskOptions, startOneProcess, startShards } from '../rivals/backpack.mjs'
import { startGarage } from '../rivals/garage.mjs'
import { startSeaweedFs } from '../rivals/seaweedfs.mjs'
import { freePort } from '../store/servers/child.mjs'
import { startNginx } from '../store/servers/nginx.mjs'
/** @import { ProgramName, Scope } from '../types.js' */

/**
 * Only Backpack has `stop`, which stops the processes that remember photos, and returns a function that starts them again.
 * @typedef {{ port: number, pids?: number[], stop?: () => Promise<() => Promise<Running>> }} Running
 * @typedef {(place: { work: string, checkout: string, paths: string[] }, scope: Scope) => Promise<Running>} Start
 * The disks are mounted at `<diskName>-1`, `<diskName>-2` and so on, in the contender's folder.
 * @typedef {{ label: string, role: 'server' | 'cluster' | 'rival' | 'files', shards: number, copies: number, diskName: string,
 *   hasFilePerPhoto?: boolean, programs: ProgramName[], start: Start }} Kind
 */

const pair = { shards: 1, copies: 2 }

/** @type {Record<string, Kind>} */
export const kinds = {
  one: serverKind('one disk', { shards: 1, copies: 1 }),
  two: serverKind('two copies', pair),
  grown: serverKind('three shards', { shards: 3, copies: 2 }),
  wide: serverKind('twelve shards', { shards: 12, copies: 2 }),
  cluster: {
    label: 'cluster of three shards',
    role: 'cluster',
    shards: 3,
    copies: 2,
    diskName: 'store',
    programs: ['redis', 'zookeeper'],
    start: startCluster,
  },
  seaweedfs: {
    ...pair,
    label: 'SeaweedFS',
    role: 'rival',
    diskName: 'volume',
    programs: ['seaweedfs'],
    start: startSeaweedFs,
  },
  garage: {
    ...pair,
    label: 'Garage',
    role: 'rival',
    diskName: 'node',
    hasFilePerPhoto: true,
    programs: ['garage'],
    start: startGarage,
  },
  nginx: {
    label: 'nginx',
    role: 'files',
    shards: 1,
    copies: 1,
    diskName: 'disk',
    hasFilePerPhoto: true,
    programs: ['nginx'],
    start: async ({ paths }, scope) => {
      // An upload is first written to nginx's own folder, which must be on the same disk to be renamed.
      const root = required(paths[0])
      const { port } = await scope.use(startNginx({ work: root, root, workers: 16, put: true }))
      return { port }
    },
  },
}

/** `backpack start`, whose data directory is not on the disks. @param {string} label @param {typeof pair} layout @returns {Kind} */
function serverKind(label, { shards, copies }) {
  /** @type {Start} */
  async function start(place, scope) {
    const { work, checkout, paths } = place
    const options = diskOptions(paths, copies)
    const { port, pids, stop } = await startOneProcess({ work: join(work, 'data'), checkout, options }, scope)
    return { port, pids, stop: () => stop().then(() => () => start(place, scope)) }
  }
  return { label, role: 'server', shards, copies, diskName: 'disk', programs: [], start }
}

/** @type {Start} */
async function startCluster({ work, checkout, paths }, scope) {
  const base = await startShards({ work, checkout, shardCount: paths.length / 2 }, scope)
  /** @param {typeof base.stores} stores @returns {Promise<Running>} */
  async function serve(stores) {
    const port = await freePort()
    const coordinator = await base.startCoordinator('--combined', `127.0.0.1:${port}`)
    async function stop() {
      await coordinator.stop()
      await Promise.all(stores.map((store) => store.stop()))
      return async () =>
        serve(await Promise.all(stores.map((store, at) => base.startStore(at + 1, store.port))))
    }
    return { port, stop }
  }
  return serve(base.stores)
}
