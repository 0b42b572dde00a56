// One measured run of wrk: CPU of the server, device reads, page cache, and whether the run counts.
import { setTimeout as delay } from 'node:timers/promises'
import { blobBytes } from '../blobs.mjs'
import { runWrk, wrkFaultReason } from '../load/wrk.mjs'
import { readDiskStats } from './disk.mjs'
import { evictionReason, readPageCache, syncDisks } from './memory.mjs'
import { readCpu, readDeviceBytes, readMachineBusyUs } from './process-cpu.mjs'
import { startProfile } from './profile.mjs'
/** @import { Server, Session } from '../../types.js' */

const attemptsMax = 4
/** A server may write its index after the last answer. So its CPU is read this long after the load has ended. */
const settleMs = 1_200
/** For reads, which leave no work behind. */
export const noWait = async () => {}

/**
 * @typedef {object} Hooks
 * @property {number} [bytesPerAnswerMin]
 * @property {() => Promise<unknown>} [settle] replaces the usual wait before the CPU is read
 * @property {'locked' | 'cached'} [hot] makes a run void that was not served from memory
 * @property {() => Promise<(string | number)[] | void>} [prepare] may return the arguments of the script
 * @property {(requests: number) => Promise<unknown>} [finish] waits for work that follows the responses; its time counts
 * @typedef {import('../load/wrk.mjs').Load & Hooks} Load
 * @typedef {Omit<Server, 'stop'>} Target
 */

/** GETs of blobs 0 … blobs − 1, in an order that depends on the round. @param {number} blobs @param {number} round */
export function getLoad(blobs, round, order = 'random') {
  const script = /** @type {const} */ ('wrk-get.lua')
  return { script, args: [blobs, order, round + 1], bytesPerAnswerMin: blobBytes, settle: noWait }
}

/** Repeats a void run, up to four runs in all. @param {Session} session @param {Target} server @param {Load} load */
export async function measureLoad({ work, say }, server, load) {
  const voids = []
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const args = await load.prepare?.()
    const { run, reason } = await measureOnce(work, server, args ? { ...load, args } : load)
    if (reason === undefined) return { ...run, voids }
    voids.push(reason)
    say(`  void run of ${server.label}: ${reason}`)
  }
  throw new Error(`${server.label}: ${attemptsMax} runs in a row were void (${voids.join('; ')})`)
}

/** For loads other than wrk. `load` returns its number of requests. @param {Target} server @param {() => Promise<number>} load */
export async function measureCpu({ pids }, load, settle = () => delay(settleMs)) {
  syncDisks()
  const endProfile = await startProfile(pids)
  const before = readCpu(pids)
  const requests = await load()
  await settle()
  await endProfile()
  return { requests, cpuUs: (readCpu(pids).totalUs - before.totalUs) / requests }
}

/** @param {string} folder @param {Target} server @param {Load} load */
async function measureOnce(
  folder,
  server,
  { bytesPerAnswerMin, hot, finish, settle = () => delay(settleMs), ...load },
) {
  const endProfile = await startProfile(server.pids)
  const cacheBefore = readPageCache()
  const diskBefore = readDiskStats(folder)
  const ownBytesBefore = readDeviceBytes(server.pids)
  const before = { cpu: readCpu(server.pids), busyUs: readMachineBusyUs(), atMs: performance.now() }
  const result = await runWrk(server.port, load)
  const answeredAtMs = performance.now()
  const fault = wrkFaultReason(result, bytesPerAnswerMin)
  if (fault === undefined) await finish?.(result.requests)
  const seconds = result.seconds + (performance.now() - answeredAtMs) / 1000
  const wallUs = (performance.now() - before.atMs) * 1000
  const busyUs = readMachineBusyUs() - before.busyUs
  const diskAfter = readDiskStats(folder)
  const cacheAfter = readPageCache()
  const ownBytes = readDeviceBytes(server.pids) - ownBytesBefore
  await settle()
  const cpu = readCpu(server.pids)
  await endProfile()
  const totalUs = cpu.totalUs - before.cpu.totalUs
  const { requests } = result
  const known = diskBefore !== undefined && diskAfter !== undefined
  const deviceReads = known ? (diskAfter.reads - diskBefore.reads) / requests : undefined
  const run = {
    requests,
    ownDeviceBytes: ownBytes / requests,
    perSecond: requests / seconds,
    cpuUs: totalUs / requests,
    mainThreadUs: (cpu.mainThreadUs - before.cpu.mainThreadUs) / requests,
    serverCores: totalUs / wallUs,
    machineCores: busyUs / wallUs,
    p50Us: result.p50Us,
    p99Us: result.p99Us,
    deviceReads,
    deviceBytes: known ? (diskAfter.readBytes - diskBefore.readBytes) / requests : undefined,
  }
  const evicted = hot && evictionReason(cacheBefore, cacheAfter, hot === 'locked', deviceReads)
  return { run, reason: fault ?? evicted }
}
