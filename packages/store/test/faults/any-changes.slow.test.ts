// @module-tag linux
// After any sequence of writes, compactions, kills and clock jumps, the change index answers like a scan of the index logs.
import { taggedHeader } from '@backpack/protocol'
import { silentLog } from '@backpack/system'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { byIndex, byScan, historyOf, openIndexed, passesCheck, scope } from '../changes/indexed-store.js'
import { KillableFiles } from '../helpers/killable-files.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { skippableTime } from '../helpers/test-time.js'
import { workersOf } from '../names/workers-of.js'

skipDirectoryLocks()

const hourMs = 3_600_000
const keys = [
  'hot',
  'hot\0',
  'hot:1.64',
  '\uffff',
  '😀',
  ...Array.from({ length: 120 }, (_, at) => `${at % 3}/${at}`),
]
const names = [...keys.map((key) => scope + key), '-/b/photos2/hot', '-/p/photos/hot', 'plain']

test.each([undefined, 6 * hourMs])(
  'the index agrees with a scan, with a retention of %s ms',
  async (keepDeletedMs) => {
    const random = printedRandom('any changes')
    const skip = skippableTime('clock')
    const path = temporaryDirectory()
    const [folder, saved] = [join(path, 'changes'), join(temporaryDirectory(), 'changes')]
    const timesMs = [0]
    let files = new KillableFiles(nodeDiskFiles)
    const options = { path, keepDeletedMs, standalone: true, maintenance: false, log: silentLog }
    const open = () => openIndexed({ ...options, files: (files = new KillableFiles(nodeDiskFiles)) })
    let store = await open()

    const write = async () => {
      const name = random.pick(random.pick([names, names.slice(0, 9), names.slice(0, 1)]))
      const present = await store.head(name)
      const kind = random.pick(['put', 'put', 'put', 'expiring', 'delete', 'delete', 'tag', 'leave'])
      if (kind === 'delete') await store.delete(name)
      else if (kind === 'tag' && present !== undefined) {
        const headers = taggedHeader(Number(present.version >> 16n), Date.now())
        await store.put(name, Buffer.from('tagged'), { version: present.version + 2n, headers })
      }
      // A tagging has moved the object to another shard.
      else if (kind === 'leave' && present !== undefined)
        await store.delete(name, { version: present.version + 1n })
      else {
        const expiresAtMs = kind === 'expiring' ? Date.now() + random.between(1, 9) * hourMs : undefined
        await store.put(name, random.bytes(random.between(1, 200)), { expiresAtMs })
      }
      timesMs.push(Date.now())
      await skip(random.pick([0, 1, 60_000]))
    }
    const writeSome = async () => {
      for (let left = random.between(1, 40); left > 0; left--) await write()
    }
    const compact = () => store.compact({ garbageRatioMin: random.pick([0, 0.3]) })
    const restart = async (meanwhile?: () => void) => {
      await store.close().catch(() => undefined)
      meanwhile?.()
      store = await open()
    }
    const replace = (to: string, from?: string) => {
      rmSync(to, { recursive: true, force: true })
      if (from !== undefined && existsSync(from)) cpSync(from, to, { recursive: true })
    }
    const kill = async () => {
      files.killAfter(random.between(1, 60))
      const work = [writeSome(), compact()]
      await Promise.race(work).catch(() => undefined)
      for (const pid of workersOf(path, undefined, 'changes')) process.kill(pid, 'SIGKILL')
      files.killAfter(0)
      await Promise.allSettled(work)
      await restart()
    }
    const steps = [
      compact,
      compact,
      () => Promise.all([writeSome(), compact()]),
      () => skip(random.between(1, 5) * hourMs),
      () => Promise.resolve(vi.setSystemTime(Date.now() + random.between(-8, 8) * hourMs)),
      kill,
      // An earlier state of the index is what a release that does not know it leaves behind.
      () =>
        restart(
          random.pick([() => replace(saved, folder), () => replace(folder, saved), () => replace(folder)]),
        ),
    ]

    const compare = async <Result>(read: () => Promise<Result>, label: unknown) => {
      // Nothing may expire between the two readings.
      const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now())
      try {
        expect(await byIndex(read), JSON.stringify(label)).toEqual(await byScan(read))
      } finally {
        clock.mockRestore()
      }
    }
    for (let round = faultCount('rounds', { short: 20, full: 1_000 }); round > 0; round--) {
      await writeSome()
      await random.pick(steps)()
      for (let queries = 0; queries < 4; queries++) {
        const query = {
          prefix: random.pick([scope, scope, `${scope}1/`, `${scope}hot`, '']),
          sinceMs: random.pick([0, random.pick(timesMs.slice(-100))]),
          limit: random.pick([7, undefined]),
          sample: random.pick([1, 1, 1, 3, 64]),
          isTrashOnly: random.chance(0.4),
        }
        await compare(() => historyOf(store, query), query)
      }
      for (const name of [`${scope}hot`, random.pick(names)])
        await compare(() => store.deletedVersions(name), name)
      const plan = () => store.compact({ dryRun: true, garbageRatioMin: 0.1 })
      expect(await plan()).toEqual(await byScan(plan))
      expect(await passesCheck(store)).toBe(true)
    }
  },
)
