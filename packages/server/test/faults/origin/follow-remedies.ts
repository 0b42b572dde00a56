// An owner who does what a refusing `--off` prints, and nothing else.
import { expect } from 'vitest'
import type { Move } from './changes.js'

/** A line of `bucket origin --list --json`. */
export interface Listed {
  readonly path: string
  readonly name?: string
  readonly state: 'hidden' | 'left-behind'
  readonly cause: string
  readonly remedy?: string
}

/** `listed` has the paths, because the refusal gives only examples. */
export async function followRemedies(move: Move, refusal: string, listed: readonly Listed[]): Promise<void> {
  for (const entry of listed) if (entry.state === 'left-behind') await fixByHand(move, entry)
  const commands = [...refusal.matchAll(/`backpack ([^`]+)`/g)].map(([, command]) => command!)
  for (const [at, command] of commands.entries()) {
    // The next round runs `status`, `--list` and `--off`.
    if (commands.includes(command, at + 1) || /^status|--(off|list)\b/.test(command)) continue
    const words = command.match(/(?:'[^']*'|[^\s'])+/g)!.map((word) => word.replaceAll("'", ''))
    const { code, stderr } = await move.server.attempt(...words)
    expect(code, `The usage of: ${command}`).not.toBe(2)
    if (stderr.includes('To go ahead, add --yes.')) await move.server.attempt(...words, '--yes')
  }
}

/** The owner gives up no file that the bucket could take as it is, so only a command helps with those. */
async function fixByHand({ site, server, random }: Move, { path, remedy = '' }: Listed): Promise<void> {
  const file = site.files.get(path)
  const movesOut = /out of the origin/i.test(remedy)
  const below = [...site.files.values()].filter((each) => each.path.startsWith(`${path}/`))
  if (file === undefined && movesOut && below.every(({ kind }) => kind === 'litter')) {
    server.transcript.push(`# move out the link to a folder that has no photos any more: ${path}`)
    for (const each of below) await site.remove(each)
    return site.place.remove(path)
  }
  if (file?.kind !== 'unfit' && file?.kind !== 'dead-end') return
  // Where an option is offered too, the owner usually tries that first.
  if (/--(follow-links|name-encoding|anything)/.test(remedy) && random.chance(0.7)) return
  const renames = file.kind === 'unfit' && /\brename/i.test(remedy)
  if (!renames && !movesOut) return
  server.transcript.push(`# ${renames ? 'rename' : 'move out'}: ${path}`)
  await site.remove(file)
  if (renames) await site.add(`renamed/${random.between(0, 1e6)}.jpg`, { bytes: file.bytes, kind: 'awkward' })
}
