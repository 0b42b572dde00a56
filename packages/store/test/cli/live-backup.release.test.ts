// docs/appendix/daemons-backup.md says that a store may run while backpack-rsync or restic copies its directory. Here it writes, deletes and compacts
// all the time, and creates and removes variants.
// @module-tag restic
// @module-tag rsync
import { readFileSync, renameSync, rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { builtCommand } from '@backpack/test-cluster/built-command'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { expect, test } from 'vitest'
import type { CheckReport, VolumeReport } from '../../src/maintenance/check/check-report.js'
import { openStore } from '../helpers/open-store.js'
import { Machine } from './run-page.js'

const harmless = /^the index log is missing; |^\d+\.volume is missing, though \d+\.index is there$/
const ofNeedles =
  /^the file ends at |^\d+ bytes at \d+ are damaged|^\d+ records of the index log have no needle/
const photosPerRound = 40
const photo = (name: string) => Buffer.alloc(3_000, name)
const copy = '/backup/backpack'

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
    .runCommand(`backpack check ${copy} --json`)
    .catch(({ stdout }: { stdout: string }) => stdout)
  const report = JSON.parse(printed) as CheckReport
  const problems = [
    ...report.problems,
    ...report.volumes.flatMap((volume) => problemsBefore(volume, storedBytes.get(volume.volumeId))),
  ]
  return problems.filter((problem) => !harmless.test(problem))
}

/** Excludes what backpack-rsync excludes, and restores the copy where rsync puts it. */
async function copyWithRestic(machine: Machine, isFirst: boolean): Promise<void> {
  const restic = 'RESTIC_PASSWORD=test restic --no-cache --repo /backup/restic'
  const excluded = readFileSync(builtCommand('backpack-rsync'), 'utf8')
    .match(/--exclude \S+/g)
    ?.join(' ')
    .replaceAll(/(?<=[ '])\//g, '')
  if (isFirst) await machine.runCommand(`${restic} init`)
  await machine.runCommand('backpack hold /var/lib/backpack')
  await machine.runCommand(`${restic} backup ${excluded} /var/lib/backpack`)
  await machine.runCommand('backpack hold /var/lib/backpack --release')
  await machine.runCommand(`${restic} restore latest --target /backup/restored`)
  rmSync(machine.path(copy), { recursive: true, force: true })
  renameSync(machine.path('/backup/restored') + machine.path('/var/lib/backpack'), machine.path(copy))
}

test('backpack-rsync refuses to restore over a running store, and to copy into a foreign directory', async () => {
  const machine = new Machine()
  await machine.start()
  await machine.runCommand('backpack-rsync backup /var/lib/backpack /backup/')
  await expect(machine.runCommand(`backpack-rsync restore ${copy} /var/lib/`)).rejects.toThrow('is running')
  await machine.runCommand('mkdir /mnt/backpack && touch /mnt/backpack/mine')
  await expect(machine.runCommand('backpack-rsync backup /var/lib/backpack /mnt/')).rejects.toThrow(
    'neither empty nor',
  )
})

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
        const storedBytes = new Map((await store.stats()).volumes.map(({ id, sizeBytes }) => [id, sizeBytes]))
        // The script also fails for the harmless findings of its check.
        const script = 'backpack-rsync backup /var/lib/backpack /backup/ || test $? = 1'
        await (program === 'rsync' ? machine.runCommand(script) : copyWithRestic(machine, round === 0))
        expect(await problemsOf(machine, storedBytes)).toEqual([])
        // The last copy is started as a store of its own.
        const readOnly = round < rounds - 1
        const copied = await openStore({ path: machine.path(copy), readOnly })
        for (const [name, data] of expected) {
          expect((await copied.get(name))?.data.toString(), name).toBe(data?.toString())
        }
        await copied.close()
      }
    } finally {
      isBusy = false
      await busy
    }
  },
)
