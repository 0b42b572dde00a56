// The steps that bring earlier states back: undeletes, rewinds and restores.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect } from 'vitest'
import type { View } from './look.js'
import { copy, endMove, flipAcl, remove, rename, upload } from './object-steps.js'
import type { Owner } from './owner.js'
import { covers, everything, folders, names, objectsBelow, rightsIn } from './probes.js'
import { type Intent, sentences } from './rules.js'

/** A version may return as public if it was public when it was last seen. One from before the ACLs needs a name that was kept public. */
function returning({ memory }: Owner, prefix: string): NonNullable<Intent['mayOpen']> {
  return (probe, { contents, rights }) =>
    objectsBelow(prefix)(probe) &&
    (memory.wasPublic.get(`${probe.name} ${contents.get(probe.name)}`) ??
      covers(
        rights.filter(({ kind }) => kind === 'kept'),
        probe,
      ))
}

/** Undoes a delete or an overwrite. */
export async function undelete(owner: Owner): Promise<void> {
  const name = owner.random.pick(owner.existing)
  const wasPublic = owner.isPublic(name)
  await owner.random.pick([remove, upload])(owner, name)
  const outcome = await owner.site.command('undelete', `photos/${name}`)
  const saysPrivate = outcome.output.includes('private')
  await owner.check(outcome, {
    mayOpen: returning(owner, name),
    mayClose: (probe) => saysPrivate && probe.name === name,
  })
  if (wasPublic && !owner.isPublic(name) && !saysPrivate)
    owner.report(`Closing: the undelete does not say that ${name} is private now`)
}

export async function restoreFromTrash(owner: Owner): Promise<void> {
  await remove(owner)
  const selection = { folder: '', keys: names, prefixes: [] }
  await owner.check(await owner.site.callConsole('restore', { selection, fromMs: 0 }), {
    mayOpen: returning(owner, ''),
  })
}

export function rewind(owner: Owner): Promise<void> {
  const { random, views } = owner
  return rewindTo(owner, random.pick(views.slice(-12)), { prefix: random.pick(['', '', ...folders]) })
}

export async function rewindFromBackup(owner: Owner): Promise<void> {
  const { backup } = owner
  await (backup ? rewindTo(owner, backup.view, { target: backup.target }) : backUp(owner))
}

async function rewindTo(owner: Owner, then: View, { prefix = '', target = '' } = {}): Promise<void> {
  const { site, random, view, memory } = owner
  const time = target ? ['--to=now', '--from-backup', target] : [`--to=${new Date(then.atMs).toISOString()}`]
  const outcome = await (random.chance(0.7) || target
    ? site.command('rewind', `photos/${prefix}`, ...time, '--yes', '--json')
    : site.callConsole('rewind', { prefix, toMs: then.atMs }))
  // The backup's private objects would return as public.
  if (!outcome.isDone && target && then.mode === 'acls' && view.mode !== 'acls' && view.open.size > 0)
    return owner.check(outcome, { mayBeRefused: true })
  const leftPrivate = /"leftPrivate":\s*\[[^\]]*/.exec(outcome.output)?.[0] ?? ''
  const wasPublic = new Map(memory.wasPublic)
  await owner.check(outcome, {
    mayOpen: returning(owner, prefix),
    mayClose: ({ name }) => leftPrivate.includes(`"${name}`),
  })
  for (const name of owner.existing) {
    const label = owner.view.contents.get(name)
    const isHidden =
      then.mode === 'acls' &&
      owner.isPublic(name, then) &&
      wasPublic.get(`${name} ${label}`) &&
      !owner.isPublic(name)
    if (isHidden && !leftPrivate.includes(`"${name}`))
      owner.report(`Closing: the rewind does not name ${name}, which it leaves private`)
  }
}

/** A public photo is withdrawn, a public placeholder takes its name, and the bucket is rewound. */
export async function rewindWithdrawal(owner: Owner, byCopy = owner.random.chance(0.5)): Promise<void> {
  const name = await findPublic(owner)
  const then = owner.view
  await (byCopy ? copy(owner, { from: name, to: name, isPublic: false }) : flipAcl(owner, name))
  await upload(owner, name, true)
  await rewindTo(owner, then)
}

/** A public photo is withdrawn under a new name, and the rewind brings the old name back. With `isRepeated`, the new name has had it before. */
export async function rewindRename(owner: Owner, isRepeated = owner.random.chance(0.5)): Promise<void> {
  const name = await findPublic(owner)
  const renamed = owner.random.pick(names.filter((other) => other !== name))
  if (isRepeated) {
    await copy(owner, { from: name, to: renamed, isPublic: true })
    await copy(owner, { from: renamed, to: name, isPublic: true })
  }
  const then = owner.view
  await rename(owner, name, renamed)
  await flipAcl(owner, renamed)
  if (then.mode === 'acls')
    owner.memory.wasPublic.set(`${name} ${then.contents.get(name)}`, owner.isPublic(renamed))
  await rewindTo(owner, then)
}

/**
 * The bucket is emptied, removed and rewound. The owner restarts, and follows the printed advice. The bucket may
 * return closed, but nothing opens that was private.
 */
export async function removeAndRecover(owner: Owner): Promise<void> {
  await endMove(owner)
  const { site, view, memory } = owner
  // A site that has adopted ACLs may still have this option, which has no effect then.
  if (view.mode === 'acls') memory.startOptions = ['--public-read']
  const time = new Date().toISOString()
  const listing = await site.request('GET', '/photos')
  for (const [, name] of listing.output.matchAll(/<Key>(.*?)</g))
    await site.request('DELETE', `/photos/${name}`)
  expect(await site.request('DELETE', '/photos')).toMatchObject({ isDone: true })
  const outcome = await site.command('rewind', 'photos', `--to=${time}`, '--yes')
  await site.restart(memory.startOptions)
  if (site.machines.length > 1) await site.admitKey()
  if (outcome.output.includes("bucket allow photos '*'")) await site.command('bucket', 'allow', 'photos', '*')
  await owner.check(outcome, { mayClose: everything })
  if (view.mode === 'acls' && owner.view.mode !== 'acls') owner.report('Intent: the bucket has lost its ACLs')
}

async function findPublic(owner: Owner): Promise<string> {
  const name = owner.random.pick(owner.existing)
  if (!owner.isPublic(name)) await upload(owner, name, true)
  return name
}

export async function backUp(owner: Owner): Promise<void> {
  const [machine, target] = [owner.site.anyMachine, temporaryDirectory()]
  await machine.run('backup', machine.directory, target)
  owner.backup = { target, view: owner.view, memory: structuredClone(owner.memory) }
}

/** Exactly the access of the backup returns, and the command says what that is. */
export async function restore(owner: Owner): Promise<void> {
  if (owner.backup === undefined) await backUp(owner)
  const { target, view, memory } = owner.backup!
  owner.memory = structuredClone(memory)
  const outcome = await owner.site.restore(target, memory.startOptions)
  await owner.check(outcome, {
    opens: (probe) => view.open.has(probe),
    closes: (probe) => !view.open.has(probe),
  })
  owner.views = [owner.view]
  const printed = rightsIn(outcome.output, sentences.isPublic)
  if ([...view.open].some((probe) => !covers(printed, probe)))
    owner.report('Opening: the restore does not print all that is public')
}
