// An owner who runs the commands that `status` and refusals print, in their order, and knows no others.
import type { Server } from './outages.js'
import { eventually, type FindFault, Violation } from './violation.js'

/** What the owner knows without Backpack. It fills the placeholders, and decides conditions such as "If the disk is lost". */
export interface Knowledge {
  readonly lostDisks?: readonly string[]
  readonly target?: string | undefined
  /** Whether the owner gives up the versions that Backpack calls lost. */
  readonly givesUp?: boolean
}

export async function readAlarms(
  server: Server,
): Promise<{ code: string; message: string; remedy: string }[]> {
  const { stdout } = await server.admin('status', '--json')
  return (JSON.parse(stdout) as { alarms: [] }).alarms
}

/** A command is in backticks, or ends a line after a colon. The paths of these tests need no quotes. */
export function commandsIn(text: string): string[] {
  return [...text.matchAll(/(?:`|: +)backpack ([^`\n]+)/g)].map(([, command]) => command!)
}

/** Runs one command at a time until the fault has ended. `onDone` gets each command that has succeeded. */
export async function followRemedies(
  server: Server,
  findFault: FindFault,
  knowledge: Knowledge & { readonly onDone?: (command: string) => void } = {},
): Promise<void> {
  const attempts = new Map<string, number>()
  const countOf = (command: string) => attempts.get(command) ?? 0
  let output = ''
  let fault: string | undefined
  const takeStep = async () => {
    fault = await findFault()
    if (fault === undefined) return undefined
    const alarms = (await readAlarms(server)).map(({ message, remedy }) => `${message}. ${remedy}`)
    const advice = [output, ...alarms].join('\n')
    const [command] = commandsIn(advice)
      .flatMap((printed) => complete(printed, knowledge))
      .sort((one, other) => countOf(one) - countOf(other))
    if (command !== undefined) {
      attempts.set(command, countOf(command) + 1)
      const { code, stdout, stderr } = await run(server, command)
      if (code === 2) throw new Violation(`Remedies: \`backpack ${command}\` is advised, but: ${stderr}`)
      if (code === 0) knowledge.onDone?.(command)
      output = stdout + stderr
      // A new command renews the patience.
      if (countOf(command) === 1) return undefined
    }
    return `Remedies: ${fault}, after [${[...attempts.keys()].join('; ')}]. The advice is:\n${advice}`
  }
  do await eventually(takeStep)
  while (fault !== undefined)
}

/** Returns nothing for a command that does not apply, or that cannot bring a photo back, such as `grow`. */
function complete(printed: string, { lostDisks = [], target, givesUp }: Knowledge): string[] {
  const command = printed.replace(/ --file \S+| --yes/g, '').replace('BUCKET', 'photos')
  // With --watch, it would wait for a disk that is away.
  if (command.startsWith('repair')) return ['repair']
  if (command.startsWith('machine promote')) return [`${command} --yes`]
  if (command === 'alarm dismiss NODE_PUT_BACK') return [command]
  if (command.startsWith('disk replace DISK ')) return lostDisks.map((disk) => command.replace('DISK', disk))
  if (lostDisks.some((disk) => command.startsWith(`disk replace ${disk} `))) return [command]
  if (command.includes('--from-backup'))
    return target === undefined ? [] : [`${command.replace('TARGET', target)} --yes`]
  return givesUp && /^lost .*--(earlier|delete)/.test(command) ? [`${command} --yes`] : []
}

async function run(server: Server, command: string) {
  const words = command
    .replace(/EMPTY_DIRECTORY|<empty directory>/, () => server.newDirectory('disk'))
    .split(' ')
  const result = await server.admin(...words)
  const mayForce =
    result.code === 1 && /(is lost|are lost|has failed), repeat this with --force/.test(result.stderr)
  return mayForce ? server.admin(...words, '--force') : result
}
