// docs/operations/backup.md says that a store may run while rsync or restic copies its directory. Here it writes, deletes and compacts
// all the time, and creates and removes variants.
// @module-tag restic
// @module-tag rsync
import { renameSync, rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { expect, test } from 'vitest'
import type { CheckReport, VolumeReport } from '../../src/maintenance/check/check-report.js'
import { openStore } from '../helpers/open-store.js'
import { Machine, sections } from './run-page.js'

const harmless = /^the index log is missing; |^\d+\.volume is missing, though \d+\.index is there$/
const ofNeedles =
  /^the file ends at |^\d+ bytes at \d+ are damaged|^\d+ records of the index log have no needle/
const photosPerRound = 40
const photo = (name: string) => Buffer.alloc(3_000, name)
const [hold = '', rsync = '', release = '', check = ''] = (
  sections.get('Backing up a single store') ?? []
).slice(2)

/** Without those of needles after `storedBytes`, where the volume ended when the copy began. */
function problemsBefore(
  { problems, sizeBytes, damage, index }: VolumeReport,
  storedBytes = 0,
): readonly string[] {
  const places = [sizeBytes, ...[...damage, ...index.differences].map(({ offsetBytes }) => offsetBytes)]
  return Math.min(...places) < storedBytes ? problems : problems.filter((problem) => !ofNeedles.test(problem))
}

/** What `check` reports for the copy, without what the page calls harmless. */
async function problemsOf(machine: Machine, storedBytes: ReadonlyMap<number, number>): Promise<string[]> {
  const printed = await machine
    .runCommand(`${check} --json`)
    .catch(({ stdout }: { stdout: string }) => stdout)
  const report = JSON.parse(printed) as CheckReport
  const problems = [
    ...report.problems,
    ...report.volumes.flatMap((volume) => problemsBefore(volume, storedBytes.get(volume.volumeId))),
  ]
  return problems.filter((problem) => !harmless.test(problem))
}

/** Excludes what the page has rsync exclude, and restores the copy where rsync puts it. */
async function copyWithRestic(machine: Machine, isFirst: boolean): Promise<void> {
  const restic = 'RESTIC_PASSWORD=test restic --no-cache --repo /backup/restic'
  const excluded = rsync
    .match(/--exclude \S+/g)
    ?.join(' ')
    .replaceAll(/(?<=[ '])\//g, '')
  if (isFirst) await machine.runCommand(`${restic} init`)
  await machine.runCommand(`${restic} backup ${excluded} /var/lib/backpack`)
  await machine.runCommand(`${restic} restore latest --target /backup/restored`)
  rmSync(machine.path('/backup/photos'), { recursive: true, force: true })
  renameSync(
    machine.path('/backup/restored') + machine.path('/var/lib/backpack'),
    machine.path('/backup/photos'),
  )
}

test.for(['rsync', 'restic'])(
  'a copy of a busy store by %s has all that was stored before, and nothing that was deleted',
  async (program) => {
    const rounds = faultCount(`copies by ${program}`, { short: 2, full: 12 })
    const machine = new Machine()
    // Photos of this size go straight to the end of a volume, with the header last.
    const heldBytesMax = 2_500
    const store = await openStore({
      path: machine.path('/var/lib/backpack'),
      volumeBytesMax: 50_000,
      heldBytesMax,
      sizesBytesMax: 50_000,
    })
    const expected = new Map<string, Buffer | undefined>()
    let isBusy = true
    const write = async () => {
      for (let number = 0; isBusy; number++) {
        const name = `passing/${number % 50}`
        if (number % 3 === 0) await store.delete(name)
        else {
          const { version } = await store.put(name, photo(`${number} `))
          await store.sizes.put({ name, version, key: 'small' }, photo(name))
        }
        // Without a pause this would take a whole core from the commands.
        await delay(2)
      }
    }
    const compact = async () => {
      while (isBusy) {
        await store.compact({ garbageRatioMin: 0.1 })
        await delay(20)
      }
    }
    const busy = Promise.all([write(), compact()])
    try {
      for (let round = 0; round < rounds; round++) {
        for (let number = 0; number < photosPerRound; number++) {
          const name = `${round}/${number}`
          await store.put(name, photo(name))
          expected.set(name, photo(name))
        }
        for (const name of [...expected.keys()].filter((_, at) => at % 4 === round % 4)) {
          await store.delete(name)
          expected.set(name, undefined)
        }
        await machine.runCommand(hold)
        const storedBytes = new Map((await store.stats()).volumes.map(({ id, sizeBytes }) => [id, sizeBytes]))
        await (program === 'rsync' ? machine.runCommand(rsync) : copyWithRestic(machine, round === 0))
        await machine.runCommand(release)
        expect(await problemsOf(machine, storedBytes)).toEqual([])
        // The last copy is started as a store of its own.
        const readOnly = round < rounds - 1
        const copy = await openStore({ path: machine.path('/backup/photos'), readOnly })
        for (const [name, data] of expected) {
          expect((await copy.get(name))?.data.toString(), name).toBe(data?.toString())
        }
        await copy.close()
      }
    } finally {
      isBusy = false
      await busy
    }
  },
)
