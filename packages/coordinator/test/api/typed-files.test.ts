// What the author of a configuration file is told about each common mistake.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { configProblems } from '../../src/api/gateway/config/gateway-config.js'
import { readConfigFile } from '../../src/api/gateway/config/read-config-file.js'
import { readImageConfig } from '../../src/api/images/config.js'

function written(content: string | Buffer): string {
  const file = join(temporaryDirectory(), 'typed.yaml')
  writeFileSync(file, content)
  return file
}

const readImages = (configFile: string) => readImageConfig({ configFile })

async function expectOneProblem(read: (file: string) => Promise<unknown>, text: string, expected: RegExp) {
  for (const lineEnd of ['\n', '\r\n']) {
    const file = written(text.replaceAll('\n', lineEnd))
    const error = await thrownBy(() => read(file))
    expect(configProblems(error)).toEqual([expect.stringMatching(expected)])
    expect(String(error).split(file)).toHaveLength(2)
    expect(String(error).replace(file, '')).not.toMatch(/hush|[A-Z]{3}_[A-Z]/)
  }
}

describe('the gateway’s file', () => {
  test.each([
    ['\troot: hush\n\tcert_file: a\n', /^line 2, .*tabs.*use spaces \(also on line 3\)$/],
    ['  headers:\n    Access-Control-Allow-Origin: *\n', /^line 3, .*starts with \* must be in quotes/],
    ['  content-types:\n    *.hush: a/b\n', /^line 3, .*starts with \* must be in quotes/],
    ...[...'*@%`!|>'].map((first): [string, RegExp] => [
      `  redirect-token: ${first}hush\n`,
      new RegExp(`^line 2, .*starts with [${first}] must be in quotes`),
    ]),
    ['  redirect-token: hush: hush\n', /^line 2, .*contains ": ".*in quotes/],
    ['  redirect-token: hush #hush-hush-hush\n', /^line 2: .*starts a comment.*in quotes/],
    ['  redirect-token: "hush\n  root: a\n', /^line 2, column 19: this quote is never closed/],
    ['  address: “127.0.0.1:80”\n', /^line 2: proxy.address: .*straight quotes/],
    ['  address: [::1]:80\n', /^line 2, .*whole value in quotes/],
    ['  root: "C:\\hush"\n', /^line 2, .*use single quotes/],
    ['  root: hush\n  root: hush\n', /^line 3, .*duplicate key/],
    ['  root: hush\n\n   cert_file: a\n', /^line 4, .*indentation is wrong/],
    ['    root: hush\n  cert_file: a\n', /^line 3, .*indentation is wrong/],
    ['  root: a\n  redirect-token:hush\n', /^line 3, .*missing space/],
    ['  {redirect-token:hush}\n', /^line 2: .*space after the colon/],
    ['  root: hush\n---\nproxy: {}\n', /^line 3, .*second YAML document/],
    ['  address: 8080\n', /^line 2: proxy.address: must be host:port, such as 127.0.0.1:8080/],
    ['  adress: hush\n', /^line 2: proxy.adress: unknown key; did you mean address\?$/],
    ['  root: a\naddress: hush\n', /^line 3: address: unknown key; it belongs under proxy/],
    ['  idle-timeout: 2d\n', /^line 2: proxy.idle-timeout: .* to 86400/],
    ['  redirect-signature-timeout: 1500ms\n', /^line 2: .*whole number of seconds/],
  ])('with %j gets one message', (text, expected) =>
    expectOneProblem(readConfigFile, `proxy:\n${text}`, expected),
  )

  test('accepts units, and plain numbers are seconds', async () => {
    const text = 'proxy:\n  idle-timeout: 2m\n  upload-idle-timeout: 5\n  redirect-signature-timeout: 1h\n'
    expect((await readConfigFile(written(text))).config).toMatchObject({
      idleTimeoutMs: 120_000,
      uploadIdleTimeoutMs: 5_000,
      redirectSignatureTimeoutSeconds: 3_600,
    })
  })

  test('with valid YAML that is probably a mistake is accepted with a warning', async () => {
    const { warnings } = await readConfigFile(
      written('proxy:\n  root: “a”\n  key_file: a #1\n  cert_file: a # ours\n'),
    )
    expect(warnings).toEqual([
      expect.stringMatching(/^line 2: proxy.root: curly quotes/),
      expect.stringMatching(/^line 3: proxy.key_file: " #" starts a comment/),
    ])
  })
})

describe('the file for images', () => {
  test.each([
    ['sizes:\n\tthumb: w=200\n', /^line 2, .*use spaces$/],
    ['sizes:\n  thumb@2x: w=400\n', /^line 2: sizes.thumb@2x: .*letters, digits.*thumb-2x/],
    ['sizes:\n  thumb: w=1&fitt=crop\npresets: [thumb]\n', /^line 2: sizes.thumb: .*the parameter fit\?$/],
    ['sizes:\n  thumb: w=1\npresets:\n  - thumb\n  - tumb\n', /^line 5: presets.1: .*did you mean thumb\?$/],
    ['marks:\n  a: { file: a, size: "0.2" }\n', /^line 2: marks.a.size: .*quotes make it text/],
    ['widths: ["400"]\n', /^line 1: widths.0: .*quotes make it text/],
    ["strict: 'true'\n", /^line 1: strict: .*quotes make it text/],
    ['sizes: "400"\n', /^line 1: sizes: (?!.*quotes)/],
    ['widths:\u00a0[400]\n', /^line 1: .*non-breaking spaces/],
    ['marks:\u00a0\n  a: { file: a }\n', /^line 1, .*non-breaking spaces/],
    ['marks:\n  a:\n    file: a\n    size:\u00a00.2\n', /^line 4, .*non-breaking spaces/],
    ['marks:\n  a: { file: a, size:\u00a00.2 }\n', /^line 2: .*non-breaking spaces/],
    ['strict\u00a0: true\n', /^line 1: .*non-breaking spaces/],
    ['width: [400]\n', /^line 1: width: unknown key; did you mean widths\?$/],
    ['ratios: [1.5]\n', /^line 1: ratios: unknown key; write aspectRatios here/],
    ['buckets: {}\n', /^line 1: buckets: unknown key; it belongs in the file of --buckets$/],
    ['widths: 400, 800\n', /^line 1: widths: must be a list such as/],
    ['limits:\n  workms: 1\n', /^line 2: limits.workms: unknown key; did you mean workMs\?$/],
    ['limits:\n  workMs: 64MiB\n', /^line 2: limits.workMs: .*such as 20s/],
    ['limits:\n  originalBytesMax: 64M\n', /^line 2: limits.originalBytesMax: .*such as 64MiB/],
  ])('with %j gets one message', (text, expected) => expectOneProblem(readImages, text, expected))

  test.each(['utf8', 'utf16le'] as const)(
    'accepts units, in %s with a byte-order mark and CRLF',
    async (encoding) => {
      const text =
        '\ufefflimits:\r\n  originalBytesMax: 32MiB\r\n  workMs: 5s\r\n  waitMs: 70\r\n  idleMs: 30d\r\n'
      expect((await readImages(written(Buffer.from(text, encoding)))).limits).toMatchObject({
        originalBytesMax: 33_554_432,
        workMs: 5_000,
        waitMs: 70,
        idleMs: 2 ** 31 - 1,
        framesMax: 300,
      })
    },
  )

  test('with a width that cannot be requested is accepted with a warning', async () => {
    expect(await readImages(written('widths: [8192, 10000]\n'))).toMatchObject({
      widths: [8192, 10_000],
      warnings: [expect.stringMatching(/^line 1: widths.1: .*at most 8192 pixels/)],
    })
  })

  test('is not blamed for an option that replaces its setting', async () => {
    const configFile = written('presets: [w=1]\n')
    await expect(readImageConfig({ configFile, presets: ['big'] })).rejects.toThrow(
      /^Invalid configuration:\n {2}presets.0: /,
    )
  })
})
