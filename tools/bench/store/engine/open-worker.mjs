// Runs in its own process. Opens a store and prints as JSON how long that took and what it found. Arguments: module of the
// package, data directory.
import { pathToFileURL } from 'node:url'

const [modulePath = '', path = ''] = process.argv.slice(2)
/** @type {typeof import('@backpack/store')} */
const { Store } = await import(pathToFileURL(modulePath).href)
const startedAtMs = performance.now()
const store = await Store.open({ path })
const seconds = (performance.now() - startedAtMs) / 1000
const { keyMap } = await store.stats()
const cpu = process.resourceUsage()
await store.close()
const adopted = store.recovery.reduce((sum, volume) => sum + volume.adopted, 0)
const cpuSeconds = (cpu.userCPUTime + cpu.systemCPUTime) / 1e6
const result = { seconds, names: keyMap.names, adopted, cpuSeconds, maxRssBytes: cpu.maxRSS * 1024 }
/** @typedef {typeof result} OpenResult */
process.stdout.write(JSON.stringify(result))
