// What the cost of every command, console route and periodic job may grow with:
//
// - nothing: it is the same on every site.
// - changes: the objects that it is asked for, or that have changed in the period that it covers.
// - names: it may scan the index logs or list a bucket.
// - bytes: it may read or write every photo.
//
// An operation of the first two classes has a task, or the reason why it cannot be measured. See "The growth test" in ../README.md.
import * as tasks from './tasks.js'

interface Entry {
  readonly growsWith: 'nothing' | 'changes' | 'names' | 'bytes'
  readonly tasks: readonly tasks.Task[]
  readonly unmeasuredBecause?: string
}

type SomeTasks = [tasks.Task, ...tasks.Task[]]

const { afterDelete, afterWipe, command, edit, job, jobAfterDeletes, route } = tasks
const nothing = (...all: SomeTasks): Entry => ({ growsWith: 'nothing', tasks: all })
const changes = (...all: SomeTasks): Entry => ({ growsWith: 'changes', tasks: all })
const names = (...all: tasks.Task[]): Entry => ({ growsWith: 'names', tasks: all })
const bytes = (): Entry => ({ growsWith: 'bytes', tasks: [] })
const unmeasured = (growsWith: Entry['growsWith'], unmeasuredBecause: string): Entry => ({
  growsWith,
  tasks: [],
  unmeasuredBecause,
})

/** A job may check a few uploads from one page of a listing. The smaller site does not fill that page. */
const sampleOfUploads = () => ({ reads: 200, bytesListed: 400_000 })

const needs = {
  daemons: 'It needs separate daemons',
  machines: 'It needs a second machine',
  shards: 'It needs a second shard',
  file: 'It needs a file, and makes the same edits as the single commands',
  emptyBucket: 'It needs a new bucket for each run, and does the same as DeleteBucket',
  receiver: 'It needs an external receiver',
  option: 'It exists only with an option of the listener, and opens no store',
}

export const table: Readonly<Record<string, Entry>> = {
  'backpack start': names(tasks.restart, tasks.startWithoutNames),
  'backpack status': nothing(command('backpack status')),
  // It reads the newest index logs, which are not equally full.
  'backpack doctor': nothing({ ...command('backpack doctor', [0, 1]), allow: () => ({ records: 2_000 }) }),
  'backpack disk list': nothing(command('backpack disk list')),
  'backpack disk add': bytes(),
  'backpack disk replace': bytes(),
  'backpack disk set-url': unmeasured('nothing', needs.machines),
  'backpack disk remove': names(),
  'backpack bucket add': nothing(edit('backpack bucket add added')),
  'backpack bucket list': nothing(command('backpack bucket list')),
  'backpack bucket grow': unmeasured('nothing', needs.shards),
  'backpack bucket allow': nothing(
    edit('backpack bucket allow photos * --prefix public/', 'backpack bucket deny photos *'),
  ),
  'backpack bucket deny': nothing(edit('backpack bucket deny BUCKET USER')),
  'backpack bucket cors': nothing(edit('backpack bucket cors photos https://example.com')),
  'backpack bucket object-acls': nothing(edit('backpack bucket object-acls BUCKET')),
  'backpack bucket etags': nothing(
    edit('backpack bucket etags photos opaque', 'backpack bucket etags photos md5'),
  ),
  'backpack bucket variants': nothing(
    edit('backpack bucket variants photos --widths 4', 'backpack bucket variants photos --off'),
  ),
  'backpack bucket accept': nothing(
    edit('backpack bucket accept photos png', 'backpack bucket accept photos --anything'),
  ),
  'backpack bucket apply': unmeasured('nothing', needs.file),
  'backpack bucket remove': unmeasured('nothing', needs.emptyBucket),
  'backpack bucket quota': nothing(
    edit('backpack bucket quota photos 1tb', 'backpack bucket quota photos --off'),
  ),
  'backpack bucket strip-slashes': unmeasured('nothing', 'It needs an empty bucket, and cannot be repeated'),
  'backpack bucket origin': bytes(),
  'backpack bucket notify': unmeasured('nothing', needs.receiver),
  'backpack bucket orphans': names(),
  'backpack bucket check': names(),
  'backpack bucket import': unmeasured('nothing', needs.daemons),
  'backpack bucket show': nothing(command('backpack bucket show')),
  'backpack bucket namespaces': nothing(command('backpack bucket namespaces')),
  'backpack key create': nothing(edit('backpack key create reader --bucket photos')),
  'backpack key list': nothing(command('backpack key list')),
  'backpack key revoke': nothing(edit('backpack key revoke USER')),
  'backpack acl': changes(
    tasks.withPrivateObject('by-command', (site, bucket) =>
      site.run(`backpack acl ${bucket} --public --yes`),
    ),
  ),
  'backpack list': changes(
    { ...command('backpack list photos/FOLDER --long'), name: 'a folder' },
    { ...command('backpack list photos --delimiter /'), name: 'the top folders' },
  ),
  'backpack erase': changes(command('backpack erase photos/FOLDER')),
  'backpack du': changes(command('backpack du photos/FOLDER')),
  'backpack import': changes(tasks.withNewPhoto('backpack import new photos --file data')),
  'backpack export': changes(command('backpack export photos exported --prefix FOLDER --file data')),
  'backpack backup': changes(tasks.nightlyBackup, tasks.backupAfterErasure),
  'backpack restore': bytes(),
  'backpack undelete': changes(
    afterDelete((site, key) => site.run(`backpack undelete photos/${key} --file data`)),
  ),
  'backpack rewind': changes(
    afterWipe(1, (site, { prefix }) => site.run(`backpack rewind photos/${prefix} --to 1h --yes --json`)),
  ),
  'backpack generate': bytes(),
  'backpack grow': unmeasured('nothing', needs.shards),
  'backpack trash list': changes(tasks.trashOfLargeFolder, tasks.recentTrash),
  'backpack trash empty': bytes(),
  'backpack retention': changes(
    { ...command('backpack retention'), name: 'showing it' },
    tasks.shorterRetention,
  ),
  'backpack compact': bytes(),
  'backpack erased': names(),
  'backpack shard list': nothing(command('backpack shard list')),
  'backpack shard enable': nothing(edit('backpack shard enable 1')),
  'backpack shard disable': nothing(edit('backpack shard disable 1', 'backpack shard enable 1')),
  'backpack shard resize': nothing(edit('backpack shard resize 1 10gb')),
  'backpack shard max-age': nothing(edit('backpack shard max-age 1 1d')),
  'backpack alarm test': unmeasured('nothing', needs.receiver),
  'backpack alarm dismiss': nothing(edit('backpack alarm dismiss BUCKET --always')),
  'backpack alarm threshold': nothing(
    edit('backpack alarm threshold BUCKET 5%', 'backpack alarm threshold BUCKET default'),
  ),
  'backpack audit': nothing(command('backpack audit')),
  'backpack lost': changes(command('backpack lost')),
  'backpack repair': names(),
  'backpack queue show': nothing(command('backpack queue show')),
  'backpack queue parked': nothing(command('backpack queue parked')),
  'backpack queue retry': nothing(command('backpack queue retry')),
  'backpack why': nothing(command('backpack why photos/KEY')),
  'backpack sign': nothing(
    edit(
      'backpack bucket variants photos --signed-only',
      'backpack sign --bucket photos --name KEY --variant w=4 --user app --expires 1h',
      'backpack bucket variants photos --off',
    ),
  ),
  'backpack takeover': names(),
  'backpack migrate': names(),
  'backpack machine promote': names(),
  'backpack machine remove': names(),
  'backpack serve': names(),
  'backpack upload': changes(tasks.withNewPhoto('backpack upload new/photo.png STORE')),
  'backpack get': changes(
    tasks.withNewPhoto(
      'backpack upload new/photo.png --name got.png STORE',
      'backpack get got.png --output got.png STORE',
    ),
  ),
  'backpack info': names(),
  'backpack volumes': names(),
  'backpack check': bytes(),
  'backpack hold': nothing(edit('backpack hold disk-1', 'backpack hold disk-1 --release')),
  'backpack rebuild': bytes(),
  'backpack dump-index': bytes(),

  'backpack-cluster init': unmeasured('nothing', needs.daemons),
  'backpack-cluster server add': unmeasured('nothing', needs.daemons),
  'backpack-cluster server list': nothing(command('backpack-cluster server list')),
  'backpack-cluster server replace': bytes(),
  'backpack-cluster server drain': names(),
  'backpack-cluster server promote': unmeasured('nothing', needs.daemons),
  'backpack-cluster server remove': unmeasured('nothing', needs.daemons),
  'backpack-cluster shard add': unmeasured('nothing', needs.shards),
  'backpack-cluster doctor': nothing(command('backpack-cluster doctor', [0, 1])),
  'backpack-cluster queue set': unmeasured('nothing', needs.daemons),
  'backpack-cluster import': changes(
    tasks.withNewPhoto('backpack-cluster import new photos --prefix cluster/'),
  ),
  'backpack-cluster export': changes(command('backpack-cluster export photos exported-2 --prefix FOLDER')),
  'backpack-cluster undelete': changes(
    afterDelete((site, key) => site.run(`backpack-cluster undelete photos/${key}`)),
  ),
  'backpack-cluster stats': nothing(command('backpack-cluster stats')),
  'backpack-cluster compact': bytes(),
  'backpack-cluster model save': nothing(command('backpack-cluster model save model.json')),
  'backpack-cluster model restore': unmeasured('nothing', needs.daemons),
  'backpack-cluster nginx': unmeasured('nothing', needs.daemons),

  // The separate daemons, without their jobs, and the programs of 2013.
  'backpack-coordinator': unmeasured('nothing', needs.daemons),
  'backpack-images': unmeasured('nothing', needs.daemons),
  'backpack-replicator': unmeasured('nothing', needs.daemons),
  'backpack-replicator-push': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-init': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-add-server': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-add-shard': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-enable-shard': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-disable-shard': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-dump-shards': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-print-stats': unmeasured('nothing', needs.daemons),
  'backpack-coordinator-set-queue': unmeasured('nothing', needs.daemons),
  'backpack-upload': unmeasured('changes', needs.daemons),
  'backpack-add': names(),
  'backpack-list': names(),
  'backpack-get-file-info': names(),
  'backpack-restore-from-log': names(),
  'backpack-dump-log': bytes(),
  'backpack-rsync': bytes(),

  'console GET session': nothing(route('GET session')),
  'console GET usage': nothing(route('GET usage')),
  'console GET traffic': nothing(route('GET traffic')),
  'console GET keys': nothing(route('GET keys')),
  'console GET mark': nothing(route('GET mark')),
  'console GET image': nothing(route('GET image')),
  'console GET copies': nothing(route('GET copies')),
  'console GET health': nothing(route('GET health')),
  'console GET safety': nothing(route('GET safety')),
  'console POST rewind-time': nothing(route('POST rewind-time')),
  'console POST setting': nothing(route('POST setting', { form: 'md5' }, { name: 'etags' })),
  'console POST keys': nothing(tasks.keyRoute('created')),
  'console POST revoke': nothing(tasks.keyRoute('revoked', 'POST revoke')),
  'console POST grant': nothing(tasks.keyRoute('granted', 'POST grant', { access: 'write' })),
  'console POST delete': changes(tasks.deletePhoto),
  'console POST move': changes(tasks.movePhoto),
  'console POST acl': changes(
    tasks.withPrivateObject('by-console', (site, bucket) =>
      site.call('POST acl', { objects: [{ key: 'cat' }], isPublic: true }, { bucket }),
    ),
  ),
  'console POST archive': changes(tasks.downloadFolder),
  'console GET rules': nothing(route('GET rules')),
  'console POST latest': nothing(tasks.latestUploads),
  'console POST trash': changes(tasks.firstTrashPage, tasks.consoleSearch),
  'console POST restore': changes(tasks.restoreDeleted),
  'console POST versions': changes(afterDelete((site, name) => site.call('POST versions', { name }))),
  'console POST preview': changes(tasks.versionRoute('POST preview')),
  'console POST restore-version': changes(tasks.versionRoute('POST restore-version')),
  'console POST rewind-plan': changes(afterWipe(2, (site, wipe) => site.call('POST rewind-plan', wipe))),
  'console POST rewind': changes(afterWipe(3, (site, wipe) => site.call('POST rewind', wipe))),
  'console GET generation': nothing(route('GET generation')),
  'console POST generation-plan': names(),
  'console POST generation': bytes(),
  'console POST generation-cancel': nothing(route('POST generation-cancel')),

  'job scrub': bytes(),
  'job origins': bytes(),
  'job variant-generation': bytes(),
  'job bucket-usage': names(),
  'job change-index-check': names(),
  'job name-attributes': names(),
  'job lifecycle': names(),
  'job repair-scheduling': names(),
  // The first run after a start, which has no earlier reading to continue.
  'job mass-deletions': changes(
    afterDelete((site) => site.runJob('node-statistics').then(() => site.runJob('mass-deletions'))),
  ),
  // The daily search for tombstones to drop is a full scan, and is not measured.
  'job compaction': changes(
    { ...jobAfterDeletes('compaction'), name: 'without a candidate' },
    tasks.compactionCandidate,
  ),
  // A pass may also finish the few volumes of the pass before it.
  'job erasure': changes({
    ...jobAfterDeletes('erasure', 'plain', 'erasing'),
    allow: () => ({ records: 4_000, bytesRead: 500_000, bytesWritten: 500_000 }),
  }),
  'job variant-compaction': names(tasks.variantSweep('variant-compaction')),
  'job variant-erasure': names(tasks.variantSweep('variant-erasure', 'erasing')),
  'job multipart-maintenance': changes({
    ...tasks.sweepOfParts('multipart-maintenance'),
    allow: sampleOfUploads,
  }),
  'job part-erasure': changes({
    ...tasks.sweepOfParts('part-erasure'),
    allow: sampleOfUploads,
  }),
  'job backup': unmeasured('changes', 'It runs `backpack backup`'),
  'job volume-removal': changes(job('volume-removal')),
  'job outdated-copies': changes(job('outdated-copies')),
  'job orphan-removal': changes(job('orphan-removal')),
  'job write-intent-cleanup': changes(job('write-intent-cleanup')),
  'job events': unmeasured('changes', needs.receiver),
  'job event-erasure': unmeasured('changes', needs.receiver),
  'job lost-events': unmeasured('changes', needs.receiver),
  'job alarms': nothing(job('alarms')),
  'job disk-records': nothing(job('disk-records')),
  'job ballast': nothing(job('ballast')),
  'job bucket-checks': nothing({ ...job('bucket-checks'), allow: sampleOfUploads }),
  'job circuit-breakers': nothing(job('circuit-breakers')),
  'job clock-check': nothing(job('clock-check')),
  'job daily-traffic': nothing(job('daily-traffic')),
  'job key-activity': nothing(job('key-activity')),
  'job current-copies': nothing(job('current-copies')),
  'job growth-samples': nothing(job('growth-samples')),
  'job incomplete-shards': nothing(job('incomplete-shards')),
  'job lease-renewal': nothing(job('lease-renewal')),
  'job model-copy': nothing(job('model-copy')),
  'job node-probes': nothing(job('node-probes')),
  'job node-statistics': nothing(job('node-statistics')),
  'job repair-progress': nothing(job('repair-progress')),
  'job retention-delivery': nothing(job('retention-delivery')),
  'job spool-check': nothing(job('spool-check')),
  'job successor-check': nothing(job('successor-check')),
  'job epoch-watch': unmeasured('nothing', 'It always runs, so it is part of every measurement'),
  'job alerts': unmeasured('nothing', needs.receiver),
  'job heartbeat': unmeasured('nothing', needs.receiver),
  'job statsd': unmeasured('nothing', needs.receiver),
  'job certificate-check': unmeasured('nothing', needs.option),
  'job request-log': unmeasured('nothing', needs.option),
  'job crash-check': unmeasured('nothing', 'It runs only after a crash, and renames one file'),
  'job installation-check': unmeasured('nothing', 'It always runs, so it is part of every measurement'),
  'job memory-check': unmeasured('nothing', 'It reads only figures of the kernel'),
  'job open-files-check': unmeasured('nothing', 'It reads only figures of the kernel'),
  'job worker-crashes': unmeasured('nothing', needs.option),
  'job workers': unmeasured('nothing', needs.option),
  'job zookeeper-access': unmeasured('nothing', 'After its first run, it reads one small znode'),
  'job saved-configuration': unmeasured('nothing', needs.machines),
}

/** In the order in which they run. */
export function allTasks() {
  const all = Object.entries(table).flatMap(([operation, entry]) =>
    entry.tasks.map((task) => ({
      stage: 'serving' as const,
      ...task,
      title: task.name === undefined ? operation : `${operation}: ${task.name}`,
    })),
  )
  return tasks.stages.flatMap((stage) => all.filter((task) => task.stage === stage))
}
