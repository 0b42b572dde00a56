// Runs wrk with one of our scripts and returns its figures.
import { fileURLToPath } from 'node:url'
import { runProgram } from '../servers/child.mjs'

const settleMs = 30_000

/**
 * @typedef {object} Load
 * @property {'wrk-get.lua' | 'wrk-put.lua' | 'wrk-targets.lua' | 'wrk-checked.lua'} script
 * @property {number} connections
 * @property {number} seconds a script may end the run earlier
 * @property {boolean | undefined} [isTls] the certificate is not verified
 * @property {string | undefined} [prefix] stands before each name
 * @property {(string | number)[]} [args] of the script, after the prefix
 */

/** @param {number} port @param {Load} load */
export async function runWrk(port, { script, connections, seconds, isTls, prefix = '', args = [] }) {
  const scriptPath = fileURLToPath(new URL(script, import.meta.url))
  const host = `127.0.0.1:${port}`
  // With thousands of connections, each request waits for thousands of others.
  const timeout = connections > 1_000 ? '60s' : '10s'
  const options = ['-t1', `-c${connections}`, `-d${seconds}s`, '--timeout', timeout, '-s', scriptPath]
  const whole = [...options, `${isTls ? 'https' : 'http'}://${host}/`, '--', host, prefix, ...args].map(
    String,
  )
  const output = await runProgram('wrk', whole, seconds * 1000 + settleMs)
  const match = /^RESULT (\{.*\})$/m.exec(output)?.[1]
  if (match === undefined) throw new Error(`wrk printed no result:\n${output}`)
  /** @type {Record<'requests' | 'durationUs' | 'bytes' | 'p50Us' | 'p99Us', number> & Record<string, number>} */
  const { requests, durationUs, bytes, p50Us, p99Us, ...errors } = JSON.parse(match)
  const firstWrong = /^WRONG (.*)$/m.exec(output)?.[1]
  return { requests, seconds: durationUs / 1e6, bytes, p50Us, p99Us, errors, firstWrong }
}

/** The reason why a wrk run is void, or undefined. @param {Awaited<ReturnType<typeof runWrk>>} result */
export function wrkFaultReason(result, bytesPerAnswerMin = 0) {
  const faults = Object.entries(result.errors).filter(([, count]) => count > 0)
  if (result.firstWrong !== undefined) return `a wrong response: ${result.firstWrong}`
  if (faults.length > 0)
    return `wrk saw ${faults.map(([kind, count]) => `${count} ${kind} errors`).join(', ')}`
  if (result.requests === 0) return 'no request was answered'
  if (result.bytes / result.requests < bytesPerAnswerMin) return 'answers were shorter than a blob'
  return undefined
}
