// A large store reads its index logs in a thread of its own, so that the stores of a server open on several cores.
import { findBuiltFile } from '@backpack/system'
import { on } from 'node:events'
import { Worker } from 'node:worker_threads'
import type { ResolvedOptions } from '../engine/options.js'
import type { OpeningScanOptions } from './opening-scan.js'
import type { ThreadScan } from './scan-volumes.js'

export interface ThreadOrders extends Omit<OpeningScanOptions, 'progress'> {
  readonly path: string
}

/** A number is the progress in bytes. */
export type ThreadMessage = number | ThreadScan

/** By default, each thread reserves 512 MB of address space for code. Node aborts the process if `ulimit -v` forbids that. */
const resourceLimits = { codeRangeSizeMb: 16 }

/**
 * Returns undefined if the store is small, or the thread fails. The caller then reads the logs, and reports any error of the disk.
 * Throws the reason of `openingSignal`. The thread only reads, so it can end at any point.
 */
export async function scanInThread(
  { path, log, readOnly, threadLogBytesMin, openingSignal: signal }: ResolvedOptions,
  { progress, ...scanOptions }: OpeningScanOptions,
): Promise<ThreadScan | undefined> {
  // A reader has no lock, so the directory may change between the two recoveries.
  if (readOnly || progress.totalBytes < threadLogBytesMin) return undefined
  let worker: Worker | undefined
  try {
    const file = findBuiltFile('opening-thread.js', import.meta.url)
    if (file === undefined) return undefined
    worker = new Worker(file, {
      workerData: { path, ...scanOptions } satisfies ThreadOrders,
      execArgv: [],
      resourceLimits,
    })
    for await (const [message] of on(worker, 'message', { close: ['exit'], signal }) as AsyncIterable<
      [ThreadMessage]
    >) {
      // on() still yields the messages that arrived before an abort.
      signal?.throwIfAborted()
      if (typeof message !== 'number') return message
      progress.noteDone(message)
    }
  } catch (err) {
    signal?.throwIfAborted()
    log.info({ err }, 'the store opens without a thread of its own')
  } finally {
    await worker?.terminate()
  }
  progress.noteDone(0)
  return undefined
}
