// The steps that write objects or change their ACLs: requests, imports and moves.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { hash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Owner } from './owner.js'
import { folders, movedName, names, objectsBelow } from './probes.js'
import { type Intent, warnsOfAccess } from './rules.js'

/** Each look at a running move uses up one file. */
export const originFiles = 30

/** Without object ACLs, no write changes what is public. */
function asking({ view }: Owner, prefix: string, isPublic: boolean): Intent {
  return view.mode === 'acls' ? { [isPublic ? 'opens' : 'closes']: objectsBelow(prefix) } : {}
}

function aclHeaders({ random }: Owner, isPublic: boolean): Record<string, string> {
  return isPublic ? { 'x-amz-acl': 'public-read' } : random.pick([{}, { 'x-amz-acl': 'private' }])
}

export async function upload(
  owner: Owner,
  name = owner.random.pick(names),
  isPublic = owner.random.chance(0.5),
): Promise<void> {
  const request = { headers: aclHeaders(owner, isPublic), body: owner.site.newPhoto() }
  await owner.check(
    await owner.site.request('PUT', `/photos/${name}`, request),
    asking(owner, name, isPublic),
  )
}

/** `meanwhile` runs before the upload is completed. */
export async function uploadInParts(owner: Owner, meanwhile?: () => Promise<void>): Promise<void> {
  const { site, random } = owner
  const [name, isPublic, part] = [random.pick(names), random.chance(0.5), site.newPhoto()]
  const begun = await site.request('POST', `/photos/${name}?uploads`, {
    headers: aclHeaders(owner, isPublic),
  })
  const path = `/photos/${name}?uploadId=${/<UploadId>(.*?)</.exec(begun.output)![1]}`
  await site.request('PUT', `${path}&partNumber=1`, { body: part })
  await meanwhile?.()
  const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"${hash('md5', part)}"</ETag></Part></CompleteMultipartUpload>`
  await owner.check(await site.request('POST', path, { body }), asking(owner, name, isPublic))
}

export async function copy(
  owner: Owner,
  {
    from = owner.random.pick(owner.existing),
    to = owner.random.pick(names),
    isPublic = owner.random.chance(0.5),
  } = {},
): Promise<void> {
  const source = { 'x-amz-copy-source': `/photos/${from}`, 'x-amz-metadata-directive': 'REPLACE' }
  const headers = { ...aclHeaders(owner, isPublic), ...source }
  await owner.check(
    await owner.site.request('PUT', `/photos/${to}`, { headers }),
    asking(owner, to, isPublic),
  )
}

export async function tag(owner: Owner): Promise<void> {
  const body = `<Tagging><TagSet><Tag><Key>step</Key><Value>${owner.counts.steps}</Value></Tag></TagSet></Tagging>`
  await owner.check(
    await owner.site.request('PUT', `/photos/${owner.random.pick(owner.existing)}?tagging`, { body }),
  )
}

export async function remove(owner: Owner, name = owner.random.pick(owner.existing)): Promise<void> {
  await owner.check(await owner.site.request('DELETE', `/photos/${name}`))
}

/** Returns the new name. */
export async function rename(
  owner: Owner,
  key = owner.random.pick(owner.existing),
  to = owner.random.pick(names.filter((name) => name !== key)),
): Promise<void> {
  if (owner.view.contents.has(to)) await remove(owner, to)
  await owner.check(
    await owner.site.callConsole('move', { moves: [{ key, to }] }),
    asking(owner, to, owner.isPublic(key)),
  )
}

export async function flipAcl(owner: Owner, name = owner.random.pick(owner.existing)): Promise<void> {
  const { site, random, view } = owner
  const isPublic = !owner.isPublic(name)
  const headers = { 'x-amz-acl': isPublic ? 'public-read' : 'private' }
  const outcome = await random.pick([
    () => site.request('PUT', `/photos/${name}?acl`, { headers }),
    () => site.command('acl', `photos/${name}`, isPublic ? '--public' : '--private'),
    () => site.callConsole('acl', { objects: [{ key: name }], isPublic }),
  ])()
  await owner.check(outcome, { ...asking(owner, name, isPublic), mayBeRefused: view.mode !== 'acls' })
}

export async function setFolderAcl(owner: Owner): Promise<void> {
  const { site, random, view } = owner
  const [folder, isPublic] = [random.pick(['', ...folders]), random.chance(0.5)]
  const outcome = await site.command('acl', `photos/${folder}`, isPublic ? '--public' : '--private', '--yes')
  await owner.check(outcome, {
    ...asking(owner, folder, isPublic),
    mayBeRefused: view.mode !== 'acls' || view.isMoving,
  })
  for (const name of names)
    if (
      (owner.isPublic(name) !== owner.isPublic(name, view)) !==
      outcome.output.includes(`${isPublic ? 'opened' : 'closed'}  ${name}`)
    )
      owner.report(`${isPublic ? 'Opening' : 'Closing'}: the output of \`acl\` is wrong about ${name}`)
}

/** The source is the export of a bucket with ACLs, which has one public and one private object. */
export async function importExport(owner: Owner): Promise<void> {
  const { site, random, view } = owner
  const exposed = names.filter((name) => owner.isPublic(name))
  const secret = random.pick(exposed.length > 0 ? exposed : names)
  const both = [secret, random.pick(names.filter((name) => name !== secret))]
  const folder = temporaryDirectory()
  for (const name of both)
    await site.request('PUT', `/other/${name}`, {
      headers: aclHeaders(owner, name !== secret),
      body: site.newPhoto(),
    })
  await site.anyMachine.run('export', 'other', folder)
  for (const name of both) await site.request('DELETE', `/other/${name}`)

  const options = view.mode === 'acls' ? random.pick([[], ['--acls'], ['--public']]) : []
  const published = options[0] === '--public' ? both : options[0] === '--acls' ? both.slice(1) : []
  const outcome = await site.command('import', folder, 'photos', ...options)
  await owner.check(outcome, {
    opens: ({ name }) => published.includes(name),
    closes: ({ name }) => view.mode === 'acls' && both.includes(name) && !published.includes(name),
  })
  const isShown = [...owner.view.open].some(({ name }) => name === secret)
  if (outcome.isDone && isShown && !published.includes(secret) && !warnsOfAccess(outcome.output))
    owner.report(`Opening: the import has published the private ${secret} without a warning`)
}

export async function beginMove(owner: Owner): Promise<void> {
  const { site, random, memory } = owner
  await endMove(owner)
  const [folder, id, photo] = [temporaryDirectory(), owner.counts.steps, site.newPhoto()]
  mkdirSync(join(folder, 'shop'))
  for (let at = 1; at <= originFiles; at++) writeFileSync(join(folder, `${movedName}-${id}-${at}.png`), photo)
  // At the low rate, this file keeps the copy from reaching the others.
  writeFileSync(join(folder, `0-${id}`), Buffer.alloc(900_000))
  const isPublic = owner.view.mode === 'acls' && random.chance(0.6)
  const options = ['--rate=1kb', '--partial-listings', ...(isPublic ? ['--public'] : [])]
  const outcome = await site.command('bucket', 'origin', 'photos', folder, ...options)
  if (outcome.isDone) memory.move = { folder, id, looks: 0, isRunning: true }
  await owner.check(outcome, { ...asking(owner, movedName, isPublic), isSetting: isPublic })
}

/** The look after it reads a file that the background copy has stored. */
export async function endMove(owner: Owner): Promise<void> {
  const { move } = owner.memory
  if (move?.isRunning !== true) return
  const machine = owner.site.anyMachine
  await machine.run('bucket', 'origin', 'photos', move.folder, '--rate=20mb')
  const isCopied = async () =>
    (await machine.status<{ origins: [{ isCopied: boolean }] }>()).origins[0].isCopied
  await expect.poll(isCopied, { interval: 1_000, timeout: 180_000 }).toBe(true)
  await owner.check(await owner.site.command('bucket', 'origin', 'photos', '--off'))
  move.isRunning = false
}
