// Runs child processes, and knows the paths that they run in.

import { spawn } from 'node:child_process'
import { accessSync, constants, statSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { SetupError } from './setup-error.mjs'

export const workspaceRoot = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

/** Only the end of a child's output is kept, up to this size. The cause of a failure is mostly there. */
const outputCharsMax = 200_000

/**
 * @typedef {object} CommandOptions
 * @property {string} [cwd]
 * @property {Record<string, string | undefined>} [env] added to this process's own environment; undefined removes a variable
 * @property {boolean} [show] give the child this terminal; otherwise its output is collected
 *
 * @typedef {object} CommandResult
 * @property {number} exitCode 127 when the program does not exist, 128 when a signal ended it
 * @property {string} output stdout and stderr as they came; empty with `show`
 */

/**
 * Runs a program to its end. A program that fails or is missing gives a result, not an exception.
 *
 * @param {string} program
 * @param {readonly string[]} args
 * @param {CommandOptions} [options]
 * @returns {Promise<CommandResult>}
 */
export function run(program, args, options = {}) {
  const { cwd = workspaceRoot, env = {}, show = false } = options
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd,
      env: { ...process.env, ...env },
      stdio: show ? ['ignore', 'inherit', 'inherit'] : ['ignore', 'pipe', 'pipe'],
    })
    let output = ''
    const collect = (/** @type {string} */ text) => {
      output = (output + text).slice(-outputCharsMax)
    }
    child.stdout?.setEncoding('utf8').on('data', collect)
    child.stderr?.setEncoding('utf8').on('data', collect)
    child.once('error', (error) => {
      resolve({ exitCode: 127, output: `${output}${error.message}\n` })
    })
    child.once('close', (code) => {
      resolve({ exitCode: code ?? 128, output })
    })
  })
}

/**
 * As run(), but throws SetupError with the output when the program fails.
 *
 * @param {string} what such as `The build`
 * @param {Parameters<typeof run>} command
 */
export async function mustRun(what, ...command) {
  const { exitCode, output } = await run(...command)
  if (exitCode !== 0) throw new SetupError(`${what} failed.`, output)
  return output
}

/** Where micromamba installs the package that has this command. @param {string} program */
export function condaPrefixOf(program) {
  return join(workspaceRoot, '.cache', 'conda-forge', program)
}

/**
 * The full path of a program on PATH, in /usr/sbin (which not everybody's PATH has), or installed from conda-forge.
 * @param {string} program
 */
export function findProgram(program) {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '')
  const others = ['/usr/sbin', join(condaPrefixOf(program), 'bin')]
  return [...folders, ...others].map((folder) => join(folder, program)).find(isExecutable)
}

/** @param {string} path */
function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK)
    return statSync(path).isFile()
  } catch {
    return false
  }
}
