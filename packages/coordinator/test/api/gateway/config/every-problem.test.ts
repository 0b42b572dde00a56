// All problems of a configuration are reported at once: in its syntax, its settings, the files it names, and its address.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { LiveConfig } from '../../../../src/api/gateway/config/live-config.js'

const log = { info() {}, warn() {}, error() {} }

interface ErrorResponse {
  readonly code: string
  readonly details: { readonly problems: string[] }
}

async function problemsOf(work: () => Promise<unknown>): Promise<string[]> {
  const { code, details } = (await thrownBy(work)) as unknown as ErrorResponse
  expect(code).toBe('INVALID_OPTIONS')
  return details.problems
}

function written(text: string): string {
  const file = join(temporaryDirectory(), 'gateway.yaml')
  writeFileSync(file, text)
  return file
}

const startProblems = (text: string) => problemsOf(() => LiveConfig.open(written(text), { log }))

describe('at startup', () => {
  test('problems with settings, files and the address are reported together', async () => {
    const file = written(
      'proxy:\n  frob: 1\n  idle-timeout: soon\n  redirect-port: node\n  redirect-token-file: token\n' +
        '  cert_file: site.crt\n  key_file: /none\n',
    )
    writeFileSync(join(file, '..', 'token'), 'short')
    expect(await problemsOf(() => LiveConfig.open(file, { log }))).toEqual([
      'line 3: proxy.idle-timeout: must be a number of seconds from 0.05 to 86400, or a duration such as 20s',
      'line 2: proxy.frob: unknown key; remove it or correct its spelling',
      expect.stringMatching(/^line 5: proxy\.redirect-token-file: .*5 bytes/),
      'proxy.address: is required, unless https_address is set',
    ])
  })

  test('certificate and key are each reported by name, even when https_address is invalid', async () => {
    const problems = await startProblems(
      'proxy:\n  https_address: x\n  cert_file: /none\n  key_file: /nowhere\n',
    )
    expect(problems).toEqual([
      'line 2: proxy.https_address: must be host:port, such as 127.0.0.1:8080, "[::1]:8080", or :8080 for all interfaces',
      expect.stringMatching(/^line 3: proxy\.cert_file: \/none cannot be read: ENOENT/),
      expect.stringMatching(/^line 4: proxy\.key_file: \/nowhere cannot be read: ENOENT/),
    ])
    expect(await startProblems('proxy:\n  https_address: ":0"\n  cert_file: /none\n')).toEqual([
      'proxy.key_file: is required with https_address',
      expect.stringMatching(/^line 3: proxy\.cert_file: \/none cannot be read/),
    ])
  })

  test.each(['proxy: {}', 'proxy:\n  address: ""\n  https_address:\n'])(
    'a configuration without an address is refused: %j',
    async (text) => {
      expect(await startProblems(text)).toEqual([
        expect.stringMatching(/^(line 2: )?proxy\.address: is required, unless https_address is set$/),
      ])
    },
  )
})

describe('for invalid YAML', () => {
  test('every error is reported with its position', async () => {
    const text = 'proxy:\n  root: "hush" hush\n  headers: {A: b\n  cert_file: [1\n'
    const problems = await startProblems(text)
    expect(problems.length).toBeGreaterThan(1)
    expect(new Set(problems).size).toBe(problems.length)
    for (const problem of problems) expect(problem).toMatch(/^line \d, column \d+: [a-z][^_]+$/)
    expect(problems[0]).toContain('line 2, column 16')
  })

  test('a duplicate key is reported as such, along with the other problems', async () => {
    const text = 'proxy:\n  frob: hush\n  root: /hush\n  root: /a\n'
    expect(await startProblems(text)).toEqual([
      'line 4, column 3: duplicate key; remove or merge one of the two entries',
      'line 2: proxy.frob: unknown key; remove it or correct its spelling',
      'proxy.address: is required, unless https_address is set',
    ])
  })
})

describe('over HTTP', () => {
  test('paths of other files are reported along with the other problems, and those files are not read', async () => {
    const file = written(
      'proxy:\n  address: 127.0.0.1:0\n  redirect-token-file: token\n  redirect-port: node\n',
    )
    const token = join(file, '..', 'token')
    writeFileSync(token, 'a token of enough bytes')
    const live = await LiveConfig.open(file, { log })
    onTestFinished(() => live.close())
    const sent = { 'idle-timeout': 'soon', frob: 1, root: '/etc', cert_file: '/none', https_address: ':0' }
    const problems = await problemsOf(() => live.replace({ proxy: sent }))
    expect(problems).toEqual([
      'proxy.cert_file: can be changed in the file only',
      'proxy.root: can be changed in the file only',
      'proxy.idle-timeout: must be a number of seconds from 0.05 to 86400, or a duration such as 20s',
      'proxy.frob: unknown key; remove it or correct its spelling',
      'proxy.key_file: is required with https_address',
    ])
    writeFileSync(token, 'short')
    expect(await problemsOf(() => live.replace({ proxy: { frob: 1 } }))).toEqual([
      'proxy.frob: unknown key; remove it or correct its spelling',
      expect.stringMatching(/^proxy\.redirect-token-file: .*5 bytes/),
    ])
  })
})

test('a key without a value counts as absent', async () => {
  const nothing = ['headers', 'content-types', 'root', 'idle-timeout', 'redirect-port', 'redirect-token']
  const lines = nothing.map((name) => `  ${name}:\n`).join('')
  const live = await LiveConfig.open(written(`elliptics:\nproxy:\n  address: 127.0.0.1:0\n${lines}`), { log })
  await live.close()
  expect(live.config).toMatchObject({ headers: [], contentTypes: [], root: undefined, idleTimeoutMs: 60_000 })
  expect(await startProblems('proxy:\n  address: ":0"\n  frob:\n')).toEqual([
    'line 3: proxy.frob: unknown key; remove it or correct its spelling',
  ])
})
