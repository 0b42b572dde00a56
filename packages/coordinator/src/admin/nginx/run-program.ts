// Runs a program to completion. The program inherits only its standard streams. The ZooKeeper client's socket is not closed on
// exec, and a child that kept it open would disturb the client at its next disconnect.
import { spawn } from 'node:child_process'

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

export interface ProgramResult {
  /** Null if a signal ended the program, for example after `limitMs`. */
  readonly exitCode: number | null
  /** The end of the output of both streams, without the final line break. */
  readonly output: string
}

/** Undefined if there is no such program. SIGKILL ends the program after `limitMs`. */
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
