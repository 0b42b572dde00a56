// Reading a configuration from disk: YAML or JSON, bounded, with the files it names.
import { execFileSync } from 'node:child_process'
import { closeSync, constants, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readConfigFile } from '../../../../src/api/gateway/config/read-config-file.js'
import { parseConfigText, readConfigText } from '../../../../src/api/common/config-text.js'

async function problemsOf(file: string): Promise<string[]> {
  try {
    await readConfigFile(file)
  } catch (error) {
    const { code, details } = error as { code: string; details: { problems: string[] } }
    expect(code).toBe('INVALID_OPTIONS')
    return details.problems
  }
  return []
}

function written(text: string, name = 'gateway.yaml'): string {
  const file = join(temporaryDirectory(), name)
  writeFileSync(file, text)
  return file
}

describe('the text', () => {
  const saved = 'proxy:\r\n  address: 127.0.0.1:1\r\n  headers: {A: caf\u00e9}\r\n'

  test('may have comments in any encoding', async () => {
    const file = join(temporaryDirectory(), 'gateway.yaml')
    const text = '# für alle\nproxy: # schön\n  address: 127.0.0.1:1 # Größe\n  headers: {X-A: "a # b"}\n'
    writeFileSync(file, Buffer.from(text, 'latin1'))
    const { config } = await readConfigFile(file)
    expect(config.headers).toEqual([['X-A', 'a # b']])
  })

  test('may be in UTF-8 or UTF-16, with a byte-order mark', async () => {
    const expected = parseConfigText(saved).value
    for (const encoding of ['utf8', 'utf16le'] as const) {
      const file = written('')
      writeFileSync(file, Buffer.from(`\ufeff${saved}`, encoding))
      expect(parseConfigText(await readConfigText(file)).value).toEqual(expected)
    }
  })

  test('in UTF-16 without a byte-order mark is refused with the remedy', async () => {
    const file = written('')
    writeFileSync(file, Buffer.from(saved, 'utf16le'))
    expect(await problemsOf(file)).toEqual(['the file is not UTF-8 text; save it as UTF-8'])
  })

  test('in a code page is refused with the name of the value', async () => {
    const file = written('')
    writeFileSync(file, Buffer.from(saved, 'latin1'))
    expect(await problemsOf(file)).toEqual([
      'line 3: proxy.headers.A: is not UTF-8 text; save the file as UTF-8',
    ])
  })

  test.each([
    ['JSON', '{\n\t"proxy": {\n\t\t"headers": {\n\t\t\t"A": "b"\n\t\t}\n\t}\n}\n'],
    ['JSON in a line', '{"proxy":{"headers":{"A":"b"}}}'],
    ['YAML', 'proxy:\n  headers:\n    A: b\n'],
    [
      'YAML with brackets in a text',
      `# ${'['.repeat(99)}\nproxy:\n  headers: {A: "b"} # {{{{{{{{{{{{{{{{{{{{{{{{\n`,
    ],
    ['YAML with a comment', '# ours\nproxy: # this one\n  headers: {A: b}\n'],
  ])('may be %s', (_name, text) => {
    expect(parseConfigText(text).value).toEqual({ proxy: { headers: { A: 'b' } } })
  })

  test.each([
    ['a line that ends too early', 'proxy: {\n  redirect-token: "hush', 'line 2, column 19'],
    ['a tag of somebody else', 'proxy: !hush 3', 'line 1, column 8'],
    ['an alias of nothing', 'proxy: *hush', 'must be in quotes'],
    ['aliases that multiply', bomb(), 'more than 2000 times'],
    ['brackets without end', '['.repeat(50_000), 'more than 20 levels'],
    ['dashes without end', '- '.repeat(20_000), 'more than 20 levels'],
    [
      'more levels than anybody needs',
      `{"proxy":${'['.repeat(60)}1${']'.repeat(60)}}`,
      'more than 20 levels',
    ],
  ])('with %s is rejected, with the position and without the text', (_name, text, place) => {
    expect(() => parseConfigText(text)).toThrow(place)
    expect(() => parseConfigText(text)).toThrow(/^(?!.*hush)/s)
  })
})

function bomb(): string {
  const lines = ['a0: &a0 [hush, hush]']
  for (let at = 1; at < 30; at++) lines.push(`a${at}: &a${at} [*a${at - 1}, *a${at - 1}, *a${at - 1}]`)
  return `${lines.join('\n')}\n`
}

describe('the file', () => {
  test('that is missing, a directory, a pipe or too large is refused', async () => {
    const directory = temporaryDirectory()
    const pipe = join(directory, 'pipe')
    execFileSync('mkfifo', [pipe])
    expect(await problemsOf(join(directory, 'none'))).toEqual([expect.stringContaining('ENOENT')])
    expect(await problemsOf(directory)).toEqual([`the file cannot be read: it is not a regular file`])
    expect(await problemsOf(pipe)).toEqual([`the file cannot be read: it is not a regular file`])
    const large = written(`proxy:\n  root: /a # ${'x'.repeat(1024 * 1024)}\n`)
    expect(await problemsOf(large)).toEqual([`the file cannot be read: it is larger than 1048576 bytes`])
  })
})

describe('files it names', () => {
  test('are relative to its directory, and the token is read', async () => {
    const file = written('proxy:\n  redirect-token-file: token\n  redirect-port: node\n  root: public\n')
    const directory = join(file, '..')
    writeFileSync(join(directory, 'token'), 'the token in a file\n')
    const { config } = await readConfigFile(file)
    expect([config.root, config.redirectToken?.reveal()]).toEqual([
      join(directory, 'public'),
      'the token in a file',
    ])
    expect(JSON.stringify(config)).not.toContain('the token')
  })

  test('that cannot be used are reported together, without their contents', async () => {
    const file = written(
      'proxy:\n  redirect-token-file: short\n  https_address: ":0"\n  cert_file: short\n  key_file: short\n',
    )
    writeFileSync(join(file, '..', 'short'), 'hush')
    const problems = await problemsOf(file)
    expect(problems).toEqual([
      expect.stringMatching(/^line 2: proxy\.redirect-token-file: .*4 bytes/),
      expect.stringMatching(/^line 4: proxy\.cert_file: .*are not a certificate and its private key/),
    ])
    expect(problems.join()).not.toContain('hush')
  })

  test('that are pipes are rejected without waiting for a writer', async () => {
    const file = written(
      'proxy:\n  redirect-token-file: pipe\n  https_address: ":0"\n  cert_file: pipe\n  key_file: pipe\n',
    )
    const pipe = join(file, '..', 'pipe')
    execFileSync('mkfifo', [pipe])
    onTestFinished(() => closeSync(openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK)))
    expect(await problemsOf(file)).toEqual([
      `line 2: proxy.redirect-token-file: The redirect token cannot be read from ${pipe}: it is not a regular file`,
      `line 4: proxy.cert_file: ${pipe} cannot be read: it is not a regular file`,
      `line 5: proxy.key_file: ${pipe} cannot be read: it is not a regular file`,
    ])
  })
})
