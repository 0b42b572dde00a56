import { startCommand } from '@backpack/test-cluster/run-command'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { isSignatureOf, Secret, signedText } from '@backpack/protocol'
import { execFileSync } from 'node:child_process'
import { beforeAll, describe, expect, test } from 'vitest'
import { BucketCluster, bucketFile, readerToken, writerToken } from './bucket-cluster.js'
import { backpackCluster } from './backpack-cluster.js'

const cluster = new BucketCluster(commonTemporaryDirectory())

/** As in the manual, but b2 has another token for the writer, b3 no ACL, and b4 an unparsable one. */
beforeAll(async () => {
  await cluster.initialise()
  const acl = [
    { user: 'writer', token: 'another token', flags: 2 },
    { user: 'Zoë & co', token: writerToken, flags: 2 },
  ]
  const { b1, b2, b3, b4 } = bucketFile.buckets
  const buckets = { b1, b2: { ...b2, acl }, b3: { ...b3, acl: [] }, b4 }
  const input = JSON.stringify({ ...bucketFile, buckets })
  expect((await cluster.run(['bucket', 'import', '-', '--size', '1gb'], { input })).code).toBe(0)
  await cluster.edit(async (tree) => {
    await tree.set('/shard-acl-b4', Buffer.from('{'), 0)
  })
})

const sign = (args: readonly string[], input?: string) =>
  cluster.run(['sign', ...args], input === undefined ? {} : { input })

/** Parses a link as the gateway does, and verifies it. */
function readLink(link: string, { method, token }: { method: string; token: string }) {
  const url = new URL(link.trimEnd(), 'http://base')
  const query = [...url.searchParams]
  const path = decodeURIComponent(url.pathname)
  const signature = url.searchParams.get('signature') ?? ''
  return {
    names: query.map(([name]) => name),
    path,
    user: url.searchParams.get('user'),
    expiresAtSeconds: Number(url.searchParams.get('expires')),
    valid: isSignatureOf(new Secret(token), signedText({ method, path, query }), signature),
  }
}

describe('sign', () => {
  test("prints a link with the token of the shard's ACL", async () => {
    const beforeSeconds = Math.floor(Date.now() / 1000)
    const { code, stdout, stderr } = await sign([
      '--method',
      'GET',
      '--shard',
      'b1',
      '--name',
      'hi.txt',
      '--user',
      'writer',
      '--expires',
      '1h',
    ])
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    expect(stdout).toMatch(/^\/get\/b1\/hi\.txt\?expires=\d{10}&user=writer&signature=[0-9a-f]{128}\n$/)
    const { expiresAtSeconds, ...link } = readLink(stdout, { method: 'GET', token: writerToken })
    expect(link).toEqual({
      names: ['expires', 'user', 'signature'],
      path: '/get/b1/hi.txt',
      user: 'writer',
      valid: true,
    })
    expect(expiresAtSeconds - 3600).toBeGreaterThanOrEqual(beforeSeconds)
    expect(expiresAtSeconds - 3600).toBeLessThanOrEqual(Math.ceil(Date.now() / 1000))
  })

  test.each([
    { args: [], method: 'GET', path: '/get/b1/hi.txt' },
    { args: ['--method', 'head'], method: 'GET', path: '/get/b1/hi.txt' },
    { args: ['--upload'], method: 'PUT', path: '/upload/b1/hi.txt' },
    { args: ['--method', 'PUT'], method: 'PUT', path: '/upload/b1/hi.txt' },
    { args: ['--method', 'POST', '--upload'], method: 'POST', path: '/upload/b1/hi.txt' },
  ])('$args is for $method $path', async ({ args, method, path }) => {
    const { stdout } = await sign([
      ...args,
      '--shard',
      'b1',
      '--name',
      'hi.txt',
      '--user',
      'writer',
      '--expires',
      '30s',
    ])
    expect(readLink(stdout, { method, token: writerToken })).toMatchObject({ path, valid: true })
  })

  test.each(['pets/Zoë & 100%?#.jpg', '//a+b%41'])('for the name %j links to that name', async (name) => {
    const { stdout } = await sign(['--shard', 'b1', `--name=${name}`, '--user', 'writer', '--expires', '7d'])
    expect(stdout).toMatch(/^[!-~]+\n$/)
    const link = readLink(stdout, { method: 'GET', token: writerToken })
    expect(link).toMatchObject({ path: `/get/b1/${name}`, valid: true })
  })

  test('supports user names in any script, and a prefix for the link', async () => {
    const { stdout } = await sign([
      '--shard',
      'b2',
      '--name',
      'x',
      '--user',
      'Zoë & co',
      '--expires',
      '5m',
      '--base',
      'https://photos.example.com/',
    ])
    expect(stdout).toMatch(/^https:\/\/photos\.example\.com\/get\/b2\/x\?/)
    expect(readLink(stdout, { method: 'GET', token: writerToken })).toMatchObject({
      user: 'Zoë & co',
      valid: true,
    })
  })

  test('takes the token from standard input or a file, without a cluster', async () => {
    const args = ['sign', '--shard', 'any', '--name', 'x', '--user', 'u', '--expires', '1d']
    const lines = [` ${writerToken} `, ` ${writerToken} \n`, ` ${writerToken} \r\n`]
    // As Notepad and PowerShell save it.
    const saved = (['utf8', 'utf16le'] as const).map((encoding) => Buffer.from(`\ufeff${lines[2]}`, encoding))
    const results = [await backpackCluster([...args, '--token-file', cluster.write('token', lines[1] ?? '')])]
    for (const input of [...lines, ...saved, `# for the photo site\n\n${lines[1]}\n`])
      results.push(await backpackCluster([...args, '--token-file', '-'], { input }))
    for (const { code, stdout, stderr } of results) {
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      expect(readLink(stdout, { method: 'GET', token: ` ${writerToken} ` }).valid).toBe(true)
    }
    const ansi = Buffer.from('schl\u00fcssel', 'latin1')
    expect(await backpackCluster([...args, '--token-file', '-'], { input: ansi })).toMatchObject({
      code: 1,
      stderr: 'Standard input: the token is not UTF-8 text; save the file as UTF-8.\n',
    })
    const empty = await backpackCluster([...args, '--token-file', '-'], { input: '\n' })
    expect(empty).toMatchObject({ code: 1, stderr: 'Standard input is empty: it must hold a token.\n' })
    for (const [input, says] of [
      ['# for the photo site\n', /^Standard input has only comments/],
      [`${writerToken}\n${readerToken}\n`, /^Standard input has 2 lines/],
    ] as const) {
      const { code, stderr } = await backpackCluster([...args, '--token-file', '-'], { input })
      expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(says) as string })
    }
  })

  test('for an upload without a shard leaves placement to the gateway, with a token that all shards share', async () => {
    const args = ['--upload', '--name', 'a/b.jpg', '--expires', '1h', '--user']
    const { stdout } = await sign([...args, 'Zoë & co'])
    expect(readLink(stdout, { method: 'PUT', token: writerToken })).toMatchObject({
      path: '/nobucket_upload/a/b.jpg',
      valid: true,
    })
    expect(await sign([...args, 'writer'])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/different tokens in different shards/) as string,
    })
    expect(await sign([...args, '*'])).toMatchObject({
      code: 1,
      stderr: 'There is no shard whose ACL lets * write.\n',
    })
    expect((await sign([...args, 'writer', '--token-file', '-'], writerToken)).code).toBe(0)
  })

  test('prints one JSON object with --json', async () => {
    const { stdout } = await sign([
      '--shard',
      'b1',
      '--name',
      'x',
      '--user',
      'writer',
      '--expires',
      '1h',
      '--json',
      '--upload',
    ])
    expect(JSON.parse(stdout)).toEqual({
      method: 'PUT',
      link: expect.stringMatching(/^\/upload\/b1\/x\?/) as string,
      expiresAt: expect.stringMatching(/^\d{4}-\d\d-\d\dT/) as string,
    })
  })

  test.each([
    { args: ['--shard', 'b9', '--user', 'u'], says: /no shard b9; there are b1,b2,b3,b4/ },
    { args: ['--shard', 'b1', '--user', 'mary'], says: /The ACL of shard b1 has no user mary/ },
    { args: ['--shard', 'b1', '--user', '*', '--upload'], says: /User \* may not write to shard b1/ },
    { args: ['--shard', 'b3', '--user', 'u'], says: /Shard b3 has no ACL: everybody/ },
    { args: ['--shard', 'b4', '--user', 'u'], says: /cannot be parsed, so all access is denied/ },
    { args: ['--shard', 'b1', '--user', 'writer', '--name', 'a/../b'], says: /with \. or \.\./ },
    { args: ['--shard', 'b1', '--user', 'u', '--token-file', '/nowhere'], says: /no such file/ },
  ])('creates no link for $args', async ({ args, says }) => {
    const name = args.includes('--name') ? [] : ['--name', 'x']
    const { code, stdout, stderr } = await sign([...args, ...name, '--expires', '1h'])
    expect(stderr).toMatch(says)
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  })

  test.each([
    { args: [], says: /^name: is missing\nuser: is missing\nexpires: must be a time from now/ },
    { args: ['--name', 'x', '--user', 'u', '--expires', '1h'], says: /^shard: is required/ },
    { args: ['--name', 'x', '--user', 'u', '--expires', '0s', '--upload'], says: /^expires: / },
    { args: ['--name', 'x', '--user', 'u', '--expires', '3651d', '--upload'], says: /^expires: / },
    { args: ['--name', 'x', '--user', 'u', '--expires', '1h', '--method', 'DELETE'], says: /^method: / },
    {
      args: ['--name', 'x', '--user', 'u', '--expires', '1h', '--method', 'GET', '--upload'],
      says: /^method: /,
    },
    { args: ['--name', 'x', '--user', 'u', '--expires', '1h', '--token', 'secret'], says: /token/ },
  ])('$args is a usage error', async ({ args, says }) => {
    const { code, stdout, stderr } = await sign(args)
    expect(stderr).toMatch(says)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
  })

  test('shows no token, either in its output or in the process list', async () => {
    const args = [
      'sign',
      '--shard',
      'b1',
      '--name',
      'x',
      '--user',
      'writer',
      '--expires',
      '1h',
      '--token-file',
      '-',
    ]
    const running = startCommand('backpack-cluster', [...args, '--file', cluster.file])
    running.child.stdin?.write(writerToken)
    const listed = execFileSync('ps', ['-ww', '-o', 'args=', '-p', String(running.pid)], { encoding: 'utf8' })
    running.child.stdin?.end()
    const { stdout, stderr } = await running.ended()
    expect(listed).toContain('--token-file -')
    expect(stdout).toContain('signature=')
    for (const token of [writerToken, readerToken]) expect(listed + stdout + stderr).not.toContain(token)
  })
})
