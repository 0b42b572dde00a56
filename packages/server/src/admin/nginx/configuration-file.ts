// Writes a configuration file for nginx: checks it first, replaces the old one atomically, and lets nginx reload it.
import { ifMissing } from '@backpack/system'
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { spawn } from 'node:child_process'

const checkMs = 30_000
const reloadMs = 30_000
/** The time and the process id that nginx puts into each log line. */
const logPrefix = /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d (?=\[\w+\] )|(?<=\] )\d+#\d+: /gm

const outputCharactersMax = 16 * 1024
/** How long to wait for the last output after the program exits. */
const lastOutputMs = 500
/** The exit code of a shell for a program that does not exist. */
const notFoundCode = 127
/** Debian has nginx in /usr/sbin, which is not in every user's path. */
const searchPath = `${process.env['PATH'] ?? ''}:/usr/sbin`
/** Closes all descriptors from 3 on, then runs the program. It does not matter if bash keeps some for itself. */
const closeThenRun = [
  'for each in /proc/self/fd/*; do',
  '  number=${each##*/}',
  '  if [ "$number" -gt 2 ]; then eval "exec $number>&-"; fi',
  'done',
  'exec "$@"',
].join('\n')

/** The result of `nginx -t`. */
export type CheckResult =
  /** `remarks` has the warnings of nginx; mostly there are none. */
  | { readonly verdict: 'fine'; readonly remarks: string }
  | { readonly verdict: 'refused'; readonly reason: string }
  /** There is no nginx on this machine. */
  | { readonly verdict: 'unchecked' }

export interface ProgramResult {
  /** Null if a signal ended the program, for example after `limitMs`. */
  readonly exitCode: number | null
  /** The end of the output of both streams, without the final line break. */
  readonly output: string
}

/** The check has side effects: nginx opens the logs and makes the directories that the configuration names. */
export async function checkFile(path: string): Promise<CheckResult> {
  const result = await runProgram(['nginx', '-t', '-q', '-c', path], { limitMs: checkMs })
  if (result === undefined) return { verdict: 'unchecked' }
  const output = result.output.replace(logPrefix, '')
  if (result.exitCode === 0) return { verdict: 'fine', remarks: output }
  return { verdict: 'refused', reason: output === '' ? 'nginx -t did not respond' : output }
}

/** Like checkFile(), but for a text that is not in a file. */
export async function checkText(text: string): Promise<CheckResult> {
  const directory = await mkdtemp(join(tmpdir(), 'backpack-nginx-'))
  try {
    const path = join(directory, 'nginx.conf')
    await writeFile(path, text)
    return await checkFile(path)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** Undefined if there is no such file. */
export async function readIfThere(path: string): Promise<string | undefined> {
  return await readFile(path, 'utf8').catch(ifMissing)
}

/** Replaces the file atomically. If `check` is set and nginx refuses the text, the file stays as it was. */
export async function replaceFile(
  path: string,
  text: string,
  { check }: { check: boolean },
): Promise<CheckResult> {
  const candidate = `${path}.${process.pid}.new`
  try {
    await writeFile(candidate, text, { flush: true })
    const result: CheckResult = check ? await checkFile(candidate) : { verdict: 'unchecked' }
    if (result.verdict !== 'refused') await rename(candidate, path)
    return result
  } finally {
    await rm(candidate, { force: true })
  }
}

/** Tells the running nginx to reload its configuration. Returns the reason if that fails. */
export async function reloadNginx(
  path: string,
  reloadCommand: string | undefined,
): Promise<string | undefined> {
  const program: readonly [string, ...string[]] =
    reloadCommand === undefined ? ['nginx', '-c', path, '-s', 'reload'] : ['sh', '-c', reloadCommand]
  const result = await runProgram(program, { limitMs: reloadMs })
  if (result === undefined) return `${reloadCommand ?? 'nginx'}: there is no such program`
  if (result.exitCode === 0) return undefined
  return result.output === '' ? `${program.join(' ')} failed` : result.output.replace(logPrefix, '')
}

/**
 * Runs a program to completion. The program inherits only its standard streams. The ZooKeeper client's socket is not closed on exec,
 * and a child that kept it open would disturb the client at its next disconnect. Undefined if there is no such program. SIGKILL ends
 * the program after `limitMs`.
 */
export function runProgram(
  [program, ...args]: readonly [string, ...string[]],
  { limitMs }: { limitMs: number },
): Promise<ProgramResult | undefined> {
  return new Promise((resolve, reject) => {
    const child = spawn('bash', ['-c', closeThenRun, 'bash', program, ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, PATH: searchPath },
      timeout: limitMs,
      killSignal: 'SIGKILL',
    })
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-outputCharactersMax)
      })
    }
    child.on('error', reject)
    const finish = (exitCode: number | null) => {
      child.stdout.destroy()
      child.stderr.destroy()
      resolve(exitCode === notFoundCode ? undefined : { exitCode, output: output.trimEnd() })
    }
    child.on('close', finish)
    // A process that the program left in the background may keep the streams open for ever.
    child.on('exit', (exitCode) => setTimeout(() => finish(exitCode), lastOutputMs).unref())
  })
}
