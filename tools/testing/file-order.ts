// The order in which a stage starts its files: those that fail most often, the long ones, and then the others by size.
import { readFileSync } from 'node:fs'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** A new command, route or message easily breaks the tests of advice, access and the manual. */
const earlyFiles = [
  'tools/test/advice/',
  '/access-table.',
  '/access.',
  '/status-access.',
  '/install/readme.',
  '/reference-examples.',
]
/** The other tests of the manual import one of these helpers. */
const manualImport = /\/(?:page-commands|run-page)(?:\.js)?'/

/** The files that take the most wall time, according to the tables at the end of a run. A late start would leave a core idle. */
const longFiles = [
  'tools/test/install/',
  '/faults/owner/',
  '/faults/growth/',
  '/faults/leaks/',
  '/faults/damage/',
  '/faults/access/',
  '/faults/records/',
  '/faults/origin/',
  '/server/test/member/',
  '-contract.slow.',
  '/examples.slow.',
  '/missing-programs.',
  '/zookeeper-unreachable.',
  '/faults/erasure.',
  '/faults/partitions.',
  '/faults/mutants-found.',
  '/consistency/mutants-found.',
  '/start/workers.',
  '/start/small-disk.',
  '/zookeeper-model.',
  '/start/kills.',
  '/disks/years.',
  '/console/large-folder.',
  '/faults/rewind-model.',
  '/operations/operations-cluster.',
]

export class FileOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const stageOf = ({ project }: TestSpecification) => project.config.sequence.groupOrder
    return (await super.sort(files))
      .map((file) => ({ file, rank: rankOf(file) }))
      .sort((one, other) => stageOf(one.file) - stageOf(other.file) || one.rank - other.rank)
      .map(({ file }) => file)
  }
}

function rankOf({ moduleId, project }: TestSpecification): number {
  const isIn = (parts: readonly string[]) => parts.some((part) => moduleId.includes(part))
  if (project.name === 'slow') {
    if (isIn(earlyFiles)) return 0
    if (manualImport.test(readFileSync(moduleId, 'utf8'))) return 1
  }
  return isIn(longFiles) ? 2 : 3
}
