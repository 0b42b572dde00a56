// Starts programs that inherit only their standard streams. The ZooKeeper client's socket is not closed on exec. If a child held
// a copy of it, the client would spin, and report a false expiry at its next disconnect.
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  spawn,
  type SpawnOptions,
} from 'node:child_process'

/** With a socket as its input, bash believes that sshd has started it, and reads ~/.bashrc. */
const noProfile = '--norc'

const closeDescriptors = [
  'for each in /dev/fd/*; do',
  '  number=${each##*/}',
  '  if [ "$number" -gt 2 ]; then eval "exec $number>&-"; fi',
  'done',
]

// The guard reads a pipe that only this process holds open. When this process ends, in whatever way, the pipe ends and the guard
// kills the whole group. The guard is not a child of the server, because a server may wait for all its children.
const guard = '( ( while read -r _; do :; done; kill -KILL 0 ) <&0 >/dev/null 2>&1 & )'

const closeThenRun = [...closeDescriptors, 'exec "$@"'].join('\n')
const guardThenRun = [...closeDescriptors, guard, 'exec "$@" </dev/null'].join('\n')

export function spawnClean(
  program: string,
  args: readonly string[],
  options: SpawnOptions = {},
): ChildProcess {
  return spawn('bash', [noProfile, '-c', closeThenRun, 'bash', program, ...args], options)
}

/**
 * As spawnClean(), in its own process group, which Ctrl-C in a terminal does not reach. The group is killed when this process
 * ends, even by SIGKILL, or when the child's `stdin` is ended. The program itself has no input.
 */
export function spawnGuarded(
  program: string,
  args: readonly string[],
  options: { readonly cwd?: string | undefined; readonly env?: NodeJS.ProcessEnv | undefined } = {},
): ChildProcessWithoutNullStreams {
  const child = spawn('bash', [noProfile, '-c', guardThenRun, 'bash', program, ...args], {
    ...options,
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe'],
  })
  child.stdin.on('error', () => undefined)
  return child
}
