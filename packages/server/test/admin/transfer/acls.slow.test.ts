// @module-tag release-1-5-0
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../../tools/setup/releases.mjs'
import { aclSite, closed } from '../acl-site.js'

function directoryOf(...names: string[]): string {
  const directory = temporaryDirectory()
  for (const name of names) writeFileSync(join(directory, name), name.repeat(10_000))
  return directory
}

test('--public publishes what an import or a move brings, and 1.5.0 refuses such a move', async () => {
  const { directory, server, attempt, run, send, publicAmong } = await aclSite()
  const old = directoryOf('a', 'b', 'c')
  await run('import', old, 'photos', '--prefix', 'in/', '--public', '--verify')
  expect(await run('import', old, 'photos', '--prefix', 'in/', '--public')).toContain('3 already present')
  expect(await attempt('import', old, 'photos', '--public', '--acls')).toMatchObject({ code: 2 })

  const origin = (...words: string[]) => run('bucket', 'origin', 'photos', ...words)
  expect(await origin(old, '--acls', '--dry-run')).toContain('3 objects will be private, and 0 public')
  expect(JSON.parse(await origin(old, '--public', '--dry-run', '--json'))).toMatchObject({
    comparison: { privateCount: 0, publicCount: 3 },
  })
  // At this rate, the visitor comes before the background copy.
  await origin(old, '--public', '--rate', '1kb')
  expect(await publicAmong('in/a', 'a', 'b', 'c', 'missing')).toEqual(['in/a', 'a', 'b', 'c'])
  await send('PUT', 'b?acl', closed)
  expect(await origin('--replace-conflicts')).toContain('None of its photos is left behind')
  expect(await publicAmong('a', 'b')).toEqual(['a'])
  await server.close()

  const program = join(releaseFolder('1.5.0'), 'packages/store/bin/backpack.cjs')
  const released = () => runCommand(program, ['trash', 'list', 'photos', '--file', directory])
  const refused = await released()
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('origin-public')])
  await origin(old, '--acls')
  expect(await released()).toMatchObject({ code: 0 })
})
