// Runs the commands of a page in docs/ as a reader types them, on directories and servers of the test.
import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { workspaceFolder } from '../cluster/workspace-programs.js'
import { builtCommand } from './built-command.js'
import { runHosted } from './command-host.js'
import { environmentOf } from './run-command.js'

/** Only guards against hangs. */
const commandMsMax = 180_000

/** One of our commands, with words that mean nothing special to a shell, and maybe a comment. It needs no process of its own. */
const plainCommand = /^(?:npx )?(backpack(?!-rsync)[\w-]*)( [\w@%+=:,./ -]*?)(?: +#.*)?$/

/** The commands of each section, by its heading. */
export type PageSections = ReadonlyMap<string, readonly string[]>

/** Each line is a command, without the `&&` at its end: callers stop at the first failure. `name` is that of a file in docs/. */
export function readPage(name: string): PageSections {
  return new Map([...readBlocks(name)].map(([heading, blocks]) => [heading, blocks.flatMap(linesOf)]))
}

/** Each block is one command, as when a reader pastes it. */
export function readBlocks(name: string): PageSections {
  const page = readFileSync(join(workspaceFolder(), 'docs', name), 'utf8')
  const sections = page.split(/^## /m).slice(1)
  return new Map(sections.map((section) => [section.slice(0, section.indexOf('\n')), blocksIn(section)]))
}

/** The pages with operating procedures. Their headings are unique. */
export const procedurePages = [
  'server/backup.md',
  'server/restore.md',
  'server/off-site.md',
  'server/recovery.md',
  'server/disks.md',
  'troubleshooting/disks.md',
  'troubleshooting/photos.md',
  'machines/replica.md',
  'machines/operations.md',
  'machines/recovery.md',
  'appendix/daemons-operations.md',
  'appendix/daemons-backup.md',
  'appendix/single-store.md',
  'upgrading.md',
]

/** Like readPage(), for all of `procedurePages`. */
export function readProcedures(): PageSections {
  return new Map(procedurePages.flatMap((name) => [...readPage(name)]))
}

/** The commands of the first block on a page that contains `text`. */
export function findCommands(name: string, text: string): string[] {
  const block = [...readBlocks(name).values()].flat().find((each) => each.includes(text))
  if (block === undefined) throw new Error(`${name} has no block with ${text}`)
  return linesOf(block)
}

/** The first command on a page that contains `text`. */
export function findCommand(name: string, text: string): string {
  return findCommands(name, text).find((line) => line.includes(text)) ?? ''
}

function linesOf(block: string): string[] {
  return block.split('\n').map((line) => line.replace(/ &&$/, ''))
}

function blocksIn(section: string): string[] {
  return [...section.matchAll(/^```sh\n([^]*?)^```/gm)].map(([, block = '']) => block.trimEnd())
}

/** Tests cannot mount disks. Every directory counts as a mount point, unless it is in $UNMOUNTED. */
const mountpoint = 'mountpoint() { test -d "$1" && test "${1%/}" != "$UNMOUNTED"; }'

export interface PageSurroundings {
  /** The root for the page's paths: /var/lib, /backup, /mnt and /opt. */
  readonly root: string
  /** Maps text on the page, such as an address, to its replacement in the test. */
  readonly here?: ReadonlyMap<string, string>
  readonly env?: Readonly<Record<string, string>>
}

/** Resolves with what it printed. Rejects when it fails; then the error has `code`, `stdout` and `stderr`. */
export async function runAsTyped(command: string, { root, here, env }: PageSurroundings): Promise<string> {
  const localize = (text: string) => {
    let local = text.replaceAll(/(?<= )\/(?=(?:var\/lib|backup|mnt|opt)\/)/g, `${root}/`)
    for (const [typed, meant] of here ?? []) local = local.replaceAll(typed, meant)
    return local
  }
  const [, name, words = ''] = plainCommand.exec(localize(command)) ?? []
  if (name !== undefined) {
    const result = await runHosted(name, words.split(' ').filter(Boolean), { cwd: root, env: env ?? {} })
    if (result.code === 0) return result.stdout
    throw Object.assign(new Error(`${command} failed:\n${result.stderr}${result.stdout}`), result)
  }
  const text = localize(command).replaceAll(
    /^(?:npx )?(backpack[\w-]*) /gm,
    (_, program: string) =>
      `'${program === 'backpack-rsync' ? 'sh' : process.execPath}' '${builtCommand(program)}' `,
  )
  const options = { cwd: root, env: environmentOf({ env }), timeout: commandMsMax }
  try {
    return (await promisify(execFile)('sh', ['-c', `${mountpoint}\n${text}`], options)).stdout
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string }
    throw Object.assign(error as Error, { message: `${command} failed:\n${stderr}${stdout}` })
  }
}

/** Says why a test that needs this program is skipped. */
export function hasProgram(name: string): boolean {
  const isThere = (process.env['PATH'] ?? '').split(':').some((folder) => existsSync(join(folder, name)))
  if (!isThere) console.warn(`Skipped, because ${name} is not installed.`)
  return isThere
}
