// The two single servers, on directories that outlast a restart and the benchmark.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, workspaceRoot } from '../../setup/commands.mjs'
import { required } from '../lists.mjs'
import { startOneProcess } from './backpack.mjs'
import { freeWeedPorts, launchWeedServer, setUpWeedServer, untilWritable } from './seaweedfs.mjs'

/**
 * `launch` may return before the server responds. The scope stops the server.
 * @typedef {{ port: number, child: import('../store/servers/child.mjs').Child }} Launched
 * @typedef {{ program(): string, launch(place: { folder: string, isFilling: boolean }, scope: import('../types.js').Scope): Promise<Launched> }} KeptServer
 */

/** By the key of the contender. @type {Record<'start' | 'weed', KeptServer>} */
export const keptServers = {
  start: {
    program: () => process.execPath,
    launch: ({ folder }, scope) => startOneProcess({ work: folder, checkout: workspaceRoot }, scope),
  },
  weed: {
    program: () => required(findProgram('weed')),
    async launch({ folder, isFilling }, scope) {
      // Its parts know each other by their addresses, so they keep them.
      const portsPath = join(folder, 'ports.json')
      const isNew = !existsSync(portsPath)
      mkdirSync(folder, { recursive: true })
      /** @type {import('./seaweedfs.mjs').WeedPorts} */
      const ports = isNew ? await freeWeedPorts() : JSON.parse(readFileSync(portsPath, 'utf8'))
      // Fewer garbage collections shorten the filling. No measured process has this setting.
      const env = isFilling ? { GOGC: '400' } : {}
      const child = launchWeedServer({ work: folder, ports, flags: ['-volume.preStopSeconds=0'], env })
      scope.defer(child.stop)
      if (isNew) {
        await setUpWeedServer(child, ports)
        writeFileSync(portsPath, JSON.stringify(ports))
      } else if (isFilling) await untilWritable(child, ports.s3)
      return { port: ports.s3, child }
    },
  },
}
