// Asks before a selection is deleted, moved, renamed, published or withdrawn.
import { ask } from '../components/dialog.js'
import { Field, folderOf, ReportLines } from '../components/form.js'
import { countOf, formatName, formatNames } from '../format.js'
import { checkKeyLength, listPage } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { getJson } from '../server/requests.js'
import type { Session } from '../server/responses.js'
import { accessTexts, setOneAcl } from './access.js'
import { describeMovedAccess } from './moved-access.js'
import { deleteAll, moveAll, setAllAcls, type Target } from './operations.js'

/** `onStart` is called when the user has confirmed. */
export function askToDelete(target: Target, onStart: () => void): void {
  const { entries } = target
  async function onSubmit(): Promise<void> {
    deleteAll(target)
    onStart()
  }
  const title = entries.length === 1 && entries[0]?.object ? 'Delete this object?' : 'Delete these objects?'
  ask(title, { action: 'Delete', kind: 'destructive', onSubmit }, [
    <strong>{describe(target)}</strong>,
    <p class="soft">You can undo this, or use the trash for as long as the server keeps deleted objects.</p>,
  ])
}

export function askToMake(access: 'public' | 'private', target: Target, onStart?: () => void): void {
  async function onSubmit(): Promise<void> {
    const [first, second] = target.entries
    if (first?.object && !second) await setOneAcl(target.bucket, first.key, access)
    else setAllAcls(target, access === 'public')
    onStart?.()
  }
  ask(`Make this ${access}?`, { action: `Make ${access}`, onSubmit }, [
    <strong>{describe(target)}</strong>,
    <p>{accessTexts[access]}</p>,
    <p class="soft">
      Each changed object is stored again. New uploads get their own ACL, which is private by default.
    </p>,
  ])
}

export function askToMove(target: Target, onStart: () => void): void {
  const { bucket, folder, entries, except = [] } = target
  async function onSubmit(form: FormData): Promise<void> {
    const typed = form.get('folder') as string
    // The open folder keeps its spelling.
    const to = typed.startsWith(folder) ? folder + folderOf(typed.slice(folder.length)) : folderOf(typed)
    if (to === folder) throw new Error('They are in this folder already')
    checkKeyLength(to)
    const inner = to.slice(0, to.indexOf('/', folder.length) + 1)
    const isInside =
      entries.some(({ key, object }) => !object && to.startsWith(key)) &&
      !except.some(({ key }) => key === inner)
    if (isInside && (await listPage(bucket, inner, undefined)).entries.length > 0)
      throw new Error(
        `A folder cannot move into itself. Deselect ${formatName(inner.slice(folder.length, -1))} first`,
      )
    // The listing of everything may reach the new folder.
    const moving = isInside ? { ...target, except: [...except, { key: inner }] } : target
    await startMove(moving, { from: folder, to }, onStart)
  }
  const hint =
    'Such as 2026/may. Empty for the top of the bucket. An object whose new name exists stays where it is.'
  ask('Move', { action: 'Move', onSubmit }, [
    <strong>{describe(target)}</strong>,
    <Field label="To folder" name="folder" defaultValue={folder} hint={hint} />,
  ])
}

/** For one object or folder. */
export function askToRename(target: Target, onStart: () => void): void {
  const { folder } = target
  const { key = '', object } = target.entries[0] ?? {}
  const slash = object ? '' : '/'
  const present = key.slice(folder.length, key.length - slash.length)
  async function onSubmit(form: FormData): Promise<void> {
    const typed = form.get('name') as string
    const name = typed === present ? typed : typed.trim()
    if (name === '') throw new Error('Enter a name')
    checkKeyLength(folder + name + slash)
    if (name.includes('/')) throw new Error('A name has no slash. Use Move to change the folder')
    if (name === present) onStart()
    else await startMove(target, { from: key, to: folder + name + slash }, onStart)
  }
  ask(
    'Rename',
    { action: 'Rename', onSubmit },
    <Field label="New name" name="name" defaultValue={present} required />,
  )
}

/** Asks first if the move changes what strangers can read, and again if that has changed during the question. */
async function startMove(
  target: Target,
  move: { from: string; to: string },
  onStart: () => void,
  accepted: readonly string[] = [],
): Promise<void> {
  const bucket = (await getJson<Session>('session')).buckets.find(({ name }) => name === target.bucket)
  const keysOf = (entries: readonly Entry[] = []) =>
    entries.map(({ key, object }) => ({ key, isPrefix: !object }))
  const warnings = bucket
    ? describeMovedAccess(bucket, keysOf(target.entries), move, keysOf(target.except))
    : []
  if (warnings.every((each) => accepted.includes(each))) {
    moveAll(target, move.from, move.to)
    return onStart()
  }
  const onSubmit = () => startMove(target, move, onStart, warnings)
  ask('Change public access?', { action: 'Continue', kind: 'destructive', onSubmit }, [
    <strong>{describe(target)}</strong>,
    <ReportLines report={{ done: [], warnings }} />,
  ])
}

function describe({ bucket, folder, entries, except = [] }: Target): string {
  const others = formatNames(
    except.map(({ key }) => key.slice(folder.length)),
    3,
  )
  const [first] = entries
  if (entries.length === 1 && first) {
    const start = first.key === '' || first.key.endsWith('/') ? 'in' : 'that begins with'
    return first.object
      ? formatName(first.key)
      : `Everything ${start} ${bucket}/${first.key}${others && `, except ${others}`}`
  }
  const folders = entries.filter(({ object }) => !object).length
  const objects = countOf(entries.length - folders, 'object')
  return folders === 0 ? objects : `${objects}, and everything in ${countOf(folders, 'folder')}`
}
