// The dialogs that make objects public or private, in a bucket with object ACLs.
import { ask } from '../components/dialog.js'
import { Choices } from '../components/form.js'
import { notify } from '../components/notices.js'
import { formatName, formatNumber } from '../format.js'
import { announceChange } from '../server/object-changes.js'
import { longTimeoutMs, postJson } from '../server/requests.js'
import type { AclBatch, AclObject, LeftPrivate } from '../server/responses.js'
import { startTask, Task } from './tasks.js'

export const accessTexts = {
  public: 'Anybody may read a public object, its variants and its metadata, including any GPS position.',
  private:
    'A private object needs a key or a signed link. Browsers and CDNs keep their copies until those expire.',
}

const offeredMax = 1_000
const reasons = {
  replaced: 'Replaced by other content that was private',
  unknown: 'The later versions are not all known',
  withdrawn: 'The content was made private',
  'was-private': 'The restored version was private',
}

export async function sendAcls(bucket: string, objects: readonly AclObject[], task: Task): Promise<void> {
  const body = { objects, isPublic: task.verb === 'publish' }
  const sent = { query: { bucket }, timeoutMs: longTimeoutMs }
  const { count, unchanged, problems } = await task.track(
    objects.length,
    postJson<AclBatch>('acl', body, sent),
  )
  task.unchanged += unchanged
  task.advance(count, problems)
}

/** Throws if it fails, so that the dialog shows why. The viewer would cover the notice of a task. */
export async function setOneAcl(bucket: string, key: string, access: 'public' | 'private'): Promise<void> {
  const task = new Task(access === 'public' ? 'publish' : 'withdraw')
  await sendAcls(bucket, [{ key }], task).finally(announceChange)
  if (task.problems[0] !== undefined) throw new Error(task.problems[0].message)
  notify(`${formatName(key)} is ${access}.`)
}

/** Names what a restoration has left private. An object that may have been withdrawn is not ticked. */
export function offerToPublish(bucket: string, left: readonly LeftPrivate[], total = left.length): void {
  if (total === 0) return
  const offered = left.slice(0, offeredMax)
  async function onSubmit(form: FormData): Promise<void> {
    const ticked = form.getAll('object').map((at) => offered[Number(at)] as LeftPrivate)
    if (ticked.length === 0) throw new Error('Tick the objects that anybody may read')
    const objects = ticked.map(({ key, checksum }) => ({ key, checksum }))
    startTask('publish', (task) => sendAcls(bucket, objects, Object.assign(task, { total: objects.length })))
  }
  const groups = Object.entries(reasons).map(([reason, label]) => {
    const names = offered.flatMap((each, at) =>
      each.reason === reason ? [[`${at}`, formatName(each.key)] as const] : [],
    )
    const chosen = reason === 'replaced' ? names.map(([at]) => at) : []
    return (
      names.length > 0 && (
        <Choices label={label} name="object" options={Object.fromEntries(names)} chosen={chosen} />
      )
    )
  })
  ask('These objects were left private', { action: 'Make public', onSubmit }, [
    groups,
    total > offered.length && (
      <p>
        There are {formatNumber(total - offered.length)} more. The plan of <code>backpack rewind --json</code>{' '}
        names all objects that were public at its time.
      </p>
    ),
    <p class="soft">{accessTexts.public}</p>,
  ])
}
