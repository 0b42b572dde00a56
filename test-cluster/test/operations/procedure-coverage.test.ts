import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceFolder } from '../../src/cluster/workspace-programs.js'
import { procedurePages, readPage } from '../../src/helpers/page-commands.js'

const testFiles = [
  'packages/coordinator/test/core/consistency/lost-buckets.slow.test.ts',
  'packages/server/test/backup/off-site/off-site.slow.test.ts',
  'packages/server/test/backup/off-site/services.release.test.ts',
  'packages/server/test/backup/round-trip.slow.test.ts',
  'packages/server/test/start/copies.release.test.ts',
  'packages/server/test/disks/lost-photos.release.test.ts',
  'packages/server/test/disks/shards.release.test.ts',
  'packages/server/test/disks/years.release.test.ts',
  'packages/server/test/member/promote.slow.test.ts',
  'packages/server/test/takeover/growing.release.test.ts',
  'packages/store/test/cli/operations-docs.slow.test.ts',
  'test-cluster/test/operations/operations-cluster.release.test.ts',
  'tools/test/s3-clients/programs.release.test.ts',
]

test('each procedure with commands has a unique heading, and a test that runs it', () => {
  const tested = testFiles.map((path) => readFileSync(join(workspaceFolder(), path), 'utf8')).join()
  const sections = procedurePages.flatMap((page) => [...readPage(page)])
  expect(new Map(sections).size).toBe(sections.length)
  const headings = sections.filter(([, commands]) => commands.length > 0).map(([heading]) => heading)
  expect(headings.length).toBeGreaterThan(20)
  expect(headings.filter((heading) => !tested.includes(`'${heading}'`))).toEqual([])
})
