import { openTree, readCluster } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { askOfAcls } from '../../../src/admin/transfer/acl-warnings.js'
import { aclSite, closed, open, siteWithKey } from '../acl-site.js'

function directoryOf(...names: string[]): string {
  const directory = temporaryDirectory()
  for (const name of names) writeFileSync(join(directory, name), name.repeat(10_000))
  return directory
}

test('--public publishes what an import or a move brings', async () => {
  const { attempt, run, send, publicAmong } = await aclSite()
  const old = directoryOf('a', 'b', 'c')
  await run('import', old, 'photos', '--prefix', 'in/', '--public', '--verify')
  expect(await run('import', old, 'photos', '--prefix', 'in/', '--public')).toContain('3 already present')
  expect(await attempt('import', old, 'photos', '--public', '--acls')).toMatchObject({ code: 2 })
  for (const name of ['in/a', 'in/b']) await send('PUT', `${name}?acl`, closed)
  writeFileSync(join(old, 'a'), 'z'.repeat(10_000))
  const { stderr } = await attempt('import', old, 'photos', '--prefix', 'in/', '--public')
  expect(stderr).toContain('Anybody may read what this import stores')
  expect(stderr.match(/so it is public now/g), stderr).toHaveLength(2)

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
})

test('a yes does not count if the access of the bucket has changed since the question', async () => {
  const { directory, run } = await siteWithKey()
  const tree = await openTree({ file: join(directory, 'cluster.json') })
  onTestFinished(() => tree.close())
  const bucketNow = async () => (await readCluster(tree)).buckets.get('photos')!
  const asking = { json: false, target: { tree, bucket: await bucketNow() } }
  async function answerYes() {
    const terminal = () => Object.assign(new PassThrough(), { isTTY: true })
    const input = terminal()
    input.write('y\n')
    using _input = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never)
    using _output = vi.spyOn(process, 'stderr', 'get').mockReturnValue(terminal() as never)
    return await askOfAcls([{ text: 'It opens', opens: true }], asking, new AbortController().signal)
  }
  expect(await answerYes()).toEqual([])
  await run('bucket', 'allow', 'photos', '*', '--prefix', 'own/')
  await expect.poll(async () => (await bucketNow()).publicAccess).toBeDefined()
  await expect(answerYes()).rejects.toThrow('Somebody changed bucket photos')
})

test('a transfer that ignores ACLs, or finds none, says so', async () => {
  const { server, attempt, run, put } = await aclSite()
  const warningsOf = async (...words: string[]) => {
    const { code, stderr } = await attempt(...words)
    expect(code, stderr).toBe(0)
    return stderr
  }
  const endpoint = ['--s3-endpoint', server.url]
  await put('shop/cat', open)
  await put('own/passport.png', { 'content-type': 'image/png' })
  const exported = join(temporaryDirectory(), 'export')
  await run('export', 'photos', exported, '--prefix', 'own/')
  await run('bucket', 'add', 'site')
  await run('bucket', 'allow', 'site', '*', '--prefix', 'own/')
  const exposed = /1 private object of the export \(own\/passport.png\) will become readable.*object-acls/
  expect(await warningsOf('bucket', 'origin', 'site', exported, '--dry-run')).toMatch(exposed)
  await run('export', 'photos', exported)
  const single = join(temporaryDirectory(), 'single')
  const refusal = { code: 1, stderr: expect.stringContaining('add --yes') as string }
  expect(await attempt('import', exported, 'site')).toMatchObject(refusal)
  expect(await runHosted('backpack', ['import', exported, single, '--store'])).toMatchObject(refusal)
  expect(await runHosted('backpack', ['import', exported, single, '--store', '--yes'])).toMatchObject({
    code: 0,
  })
  const imported = await warningsOf('import', exported, 'site', '--quiet', '--json', '--yes')
  expect(imported).toMatch(exposed)
  expect(imported).toContain('1 public object of the export (shop/cat) will be private')
  expect(await warningsOf('import', 's3://photos', 'site', ...endpoint, '--yes')).toContain(
    'will become readable',
  )
  expect(await warningsOf('export', 'photos', 's3://site', ...endpoint, '--yes')).toContain('drops the ACLs')
  await run('bucket', 'deny', 'site', '*')
  await run('bucket', 'variants', 'site', '--widths', '400')
  expect(await warningsOf('import', exported, 'site', '--yes')).toMatch(
    /will become readable.*use another bucket/,
  )

  expect(await warningsOf('import', exported, 'photos', '--acls')).not.toContain('Warning')
  expect(await warningsOf('import', directoryOf('a'), 'photos', '--acls')).toContain('has no ACLs')
  const dryRun = ['bucket', 'origin', 'photos', '--prefix', 'in/', '--dry-run']
  expect(await warningsOf(...dryRun, exported, '--public')).toContain('will become readable')
  expect(await warningsOf(...dryRun, 's3://photos/own', '--acls', ...endpoint)).toContain('may have no ACLs')
  expect(await run(...dryRun, 's3://photos', '--acls', ...endpoint)).toContain(
    '2 objects will be private, and 1 public',
  )
})
