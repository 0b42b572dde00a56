// Starts and ends the child processes of this program. Nothing else is ever signalled.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { probe } from '../load/http-client.mjs'
import { processTree } from '../measure/process-cpu.mjs'
import { profileFlags } from '../measure/profile.mjs'

const stopWaitMs = 20_000
const outputMaxBytes = 1_000_000
const readyTimeoutMs = 30_000
/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set()

/** @typedef {ReturnType<typeof startServer>} Child */

/**
 * Starts a server. `output()` is the end of what it printed. `stop()` sends SIGTERM, later SIGKILL, and waits for the end.
 * `quiet` drops stdout, for a server that logs every request.
 * @param {string} command @param {string[]} args
 */
export function startServer(command, args, { env = {}, quiet = false } = {}) {
  const child = spawn(command, command === process.execPath ? [...profileFlags(), ...args] : args, {
    env: { ...process.env, ...env },
    stdio: ['ignore', quiet ? 'ignore' : 'pipe', 'pipe'],
  })
  let text = ''
  const keep = (/** @type {Buffer | string} */ chunk) => (text = `${text}${chunk}`.slice(-outputMaxBytes))
  child.stdout?.on('data', keep)
  child.stderr?.on('data', keep)
  const ended = once(child, 'exit').catch((error) => keep(`\n${command}: ${error}`))
  running.add(child)
  void ended.then(() => running.delete(child))
  return {
    pid: Number(child.pid),
    output: () => text,
    isRunning: () => running.has(child),
    kill: () => child.kill('SIGKILL') && ended,
    async stop() {
      if (running.has(child)) child.kill('SIGTERM')
      const timer = setTimeout(() => child.kill('SIGKILL'), stopWaitMs)
      await ended
      clearTimeout(timer)
    },
  }
}

/**
 * Returns the stdout of a program. Throws with its stderr.
 * @param {string} command @param {string[]} args @param {number} timeoutMs
 */
export async function runProgram(command, args, timeoutMs, cwd = '.', env = {}) {
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  running.add(child)
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', (chunk) => (stdout += chunk))
  child.stderr.on('data', (chunk) => (stderr = (stderr + chunk).slice(-outputMaxBytes)))
  const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
  try {
    const [code, signal] = await once(child, 'close')
    if (code !== 0) throw new Error(`${command} ended with ${code ?? signal}: ${stderr || stdout}`)
    return stdout
  } finally {
    clearTimeout(timer)
    running.delete(child)
  }
}

/** Kills what is still running and the processes that it started, by pid. Call it before the program exits. */
export function killChildren() {
  const pids = processTree([...running].flatMap((child) => child.pid ?? []))
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has ended by itself.
    }
  }
}

/** A port that was free a moment ago. Throws if `wanted` is given and in use. */
export async function freePort(wanted = 0) {
  const server = createServer()
  await once(server.listen(wanted, '127.0.0.1'), 'listening')
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  await new Promise((resolve) => server.close(resolve))
  return port
}

/** Throws with its output if it ends first. @param {Child} server @param {string} what @param {() => Promise<boolean>} isReady */
export async function waitUntilReady(server, what, isReady, timeoutMs = readyTimeoutMs) {
  const deadlineMs = Date.now() + timeoutMs
  while (Date.now() < deadlineMs) {
    if (!server.isRunning()) throw new Error(`${what} ended at start:\n${server.output()}`)
    if (await isReady().catch(() => false)) return
    await delay(20)
  }
  throw new Error(`${what} was not ready after ${timeoutMs} ms:\n${server.output()}`)
}

/**
 * Waits until a GET of `path` has this status.
 * @param {Child} child @param {{ port: number, label: string, path?: string, status?: number, timeoutMs?: number }} settings
 */
export async function untilListening(child, { port, label, path = '-/ready', status = 200, timeoutMs }) {
  await waitUntilReady(child, label, async () => (await probe(port, path)).status === status, timeoutMs)
  return { port, pids: [child.pid], label, stop: child.stop }
}
