// Recognises the errors that mean that this process has run out of something. They pass by themselves, so they say nothing about the
// file, module or store that was being used, and must not be remembered.
import { ClusterError, detailOf } from './errors.js'

const descriptors = 'file descriptors'
const memory = 'memory'

const resourceByCode: ReadonlyMap<unknown, string> = new Map([
  ['EMFILE', descriptors],
  ['ENFILE', descriptors],
  ['ENOMEM', memory],
  ['ENOBUFS', memory],
  ['ERR_MEMORY_ALLOCATION_FAILED', memory],
  ['ERR_WORKER_INIT_FAILED', 'threads or memory'],
])
/** The errors of V8 have no code. */
const allocationFailure = /allocation failed|out of memory|(?:could not|cannot|unable to) allocate/i
const causesMax = 8

/** Names the resource that the error, or one of its causes, ran out of. Undefined for any other error. */
export function shortageOf(thrown: unknown): string | undefined {
  let error = thrown
  for (let depth = 0; depth < causesMax && typeof error === 'object' && error !== null; depth++) {
    const { code, message, syscall, cause } = error as NodeJS.ErrnoException
    if (code === 'ERR_WORKER_INIT_FAILED' && /\bE[MN]FILE\b/.test(message)) return descriptors
    const resource = resourceByCode.get(code)
    if (resource !== undefined) return resource
    if (code === 'EAGAIN' && syscall?.startsWith('spawn') === true) return 'processes'
    if (error instanceof RangeError && allocationFailure.test(message)) return memory
    if (code === 'OUT_OF_RESOURCES') return String(detailOf(error, 'resource'))
    // The response of a store.
    if (detailOf(error, 'code') === 'OUT_OF_RESOURCES') return `${descriptors} or ${memory}`
    error = cause
  }
  return undefined
}

export function isShortage(thrown: unknown): boolean {
  return shortageOf(thrown) !== undefined
}

/** The error that a client gets instead of one that a shortage has caused. Undefined for any other error. */
export function shortageError(cause: unknown): ClusterError | undefined {
  const resource = shortageOf(cause)
  if (resource === undefined) return undefined
  return new ClusterError('OUT_OF_RESOURCES', `The server is out of ${resource}: try again`, {
    cause,
    resource,
  })
}
