// Sends the same requests to a real MinIO and to Backpack, before and after a move. The tables of docs/reference/minio.md must have
// exactly the differences.
// @module-tag chromium
// @module-tag mc
// @module-tag minio
// @module-tag s3-clients
import { openBrowser } from '@backpack/test-cluster/browser'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { findProgram, workspaceRoot } from '../../setup/commands.mjs'
import { Reader } from './reader.js'
import { minioSecret, startMinio } from './start-minio.js'

interface Trial {
  readonly outcomes: Record<string, unknown>
  /** Those of the refusals. */
  readonly messages: Record<string, string>
  readonly links: { upload: string; download: string; form: { url: string; fields: Record<string, string> } }
}

const page = 'applications/minio.md'

/** The cells of the table under a heading, by request: MinIO, Backpack, and the advice. */
function tableOf(heading: string): Record<string, string[]> {
  const sections = readFileSync(join(workspaceRoot, 'docs/reference/minio.md'), 'utf8').split(/^#+ /m)
  const lines = sections.find((section) => section.startsWith(`${heading}\n`))?.match(/^\| .* \|$/gm) ?? []
  const rows = lines.slice(2).map((line) => line.slice(2, -2).split(' | '))
  return Object.fromEntries(rows.map(([request = '', ...cells]) => [request, cells]))
}

function expectDifferences(minio: Trial, backpack: Trial, table: Record<string, string[]>): void {
  const found = Object.entries(minio.outcomes)
    .map(([name, outcome]) => [name, [outcome, backpack.outcomes[name]]] as const)
    .filter(([, [one, other]]) => !isDeepStrictEqual(one, other))
  const listed = Object.entries(table).map(([name, cells]) => [
    name,
    cells.slice(0, 2).map((cell) => cell.replaceAll('`', '')),
  ])
  expect(Object.fromEntries(found)).toEqual(Object.fromEntries(listed))
  for (const [name, [, outcome, advice = '']] of Object.entries(table))
    if (outcome === '`NotImplemented`')
      expect(backpack.messages[name], name).toContain(/`([^`]+)`/.exec(advice)?.[1] ?? 'an alternative')
}

/** What a page of another site can do with presigned links. */
async function inBrowser(links: Trial['links']): Promise<Record<string, string>> {
  const site = createServer((_, response) => response.end('<!doctype html>')).listen(0, '127.0.0.1')
  onTestFinished(() => void site.close().closeAllConnections())
  await once(site, 'listening')
  const tab = await (await openBrowser()).newPage()
  await tab.goto(`http://localhost:${(site.address() as AddressInfo).port}/`)
  return tab.evaluate(async ({ upload, download, form }) => {
    const body = new FormData()
    for (const [name, value] of Object.entries(form.fields)) body.append(name, value)
    body.append('file', new Blob(['cat']))
    const requests: [string, string, RequestInit, string][] = [
      ['A page uploads to a link', upload, { method: 'PUT', body: 'cat' }, 'etag'],
      ['A page posts a form with `fetch()`', form.url, { method: 'POST', body }, 'etag'],
      ['A page fetches an object and its `ETag`', download, {}, 'etag'],
      ['A page reads `x-amz-meta-*`', download, {}, 'x-amz-meta-by'],
      ["A page fetches with `credentials: 'include'`", download, { credentials: 'include' }, 'etag'],
    ]
    const outcomes: Record<string, string> = {}
    for (const [name, url, init, header] of requests)
      outcomes[name] = await fetch(url, init).then(
        ({ ok, headers, status }) => (!ok ? String(status) : headers.has(header) ? 'Works' : 'Header hidden'),
        () => 'Blocked',
      )
    return outcomes
  }, links)
}

test('the guide lists every difference from MinIO, in a new bucket and after a move', {
  timeout: 180_000,
}, async () => {
  const reader = await Reader.start(page, { 'app.secret': minioSecret })
  const [minio, backpack] = [await startMinio(reader), `http://${reader.here.get('127.0.0.1:12002')}`]
  const key = `AWS_ACCESS_KEY_ID=app AWS_SECRET_ACCESS_KEY=${minioSecret}`
  const step = (...words: string[]) => reader.type(`${key} node trials/compare.mjs ${words.join(' ')}`)
  const mc = (endpoint: string, words: string) =>
    reader.type(
      `MC_HOST_it=${endpoint.replace('//', `//app:${minioSecret}@`)} '${findProgram('mc')}' ${words} 2>&1`,
    )
  async function trial(endpoint: string, bucket: string): Promise<Trial> {
    const { outcomes, messages, links } = JSON.parse(await step(endpoint, bucket, 'run')) as Trial
    const admin = '`mc admin`'
    outcomes[admin] = await mc(endpoint, 'admin user add it uploader its-long-secret --json').then(
      () => 'Works',
      (error: Error) => /NotImplemented/.exec((messages[admin] = error.message))?.[0] ?? error.message,
    )
    return { outcomes: { ...outcomes, ...(await inBrowser(links)) }, messages, links }
  }
  for (const [endpoint, bucket] of [
    [minio, 'photos'],
    [minio, 'fresh'],
    [backpack, 'fresh'],
  ] as const) {
    await mc(endpoint, `mb it/${bucket}`)
    await step(endpoint, bucket, 'fill')
  }
  const expected = await trial(minio, 'fresh')
  const lasting = tableOf('Lasting differences')
  expectDifferences(expected, await trial(backpack, 'fresh'), {
    ...lasting,
    ...tableOf('Defaults that differ'),
  })

  reader.here.set('--dry-run', '--dry-run 2>&1')
  const warned = await reader.follow('Trying the move')
  expect(warned).toContain('`backpack bucket strip-slashes photos --file ./data`')
  expect(warned).toContain("`backpack bucket cors photos '*' --file ./data`")
  await reader.follow("Matching MinIO's defaults")
  expect(await reader.follow('Trying the move')).not.toMatch(/strip-slashes|bucket cors/)

  // At this rate the copy cannot finish, so the request makes Backpack fetch the object.
  reader.here.set('photos s3://photos --s3-endpoint', 'photos s3://photos --rate 1kb --s3-endpoint')
  await reader.follow('Switching over')
  await reader.type("backpack bucket allow photos '*' --prefix old/public/ --file ./data")
  expect(await (await fetch(`${backpack}/photos//old/public/a.jpg`)).text()).toBe('cat')
  await reader.type("backpack bucket deny photos '*' --file ./data")
  reader.here.delete('photos s3://photos --s3-endpoint')
  await reader.follow('Switching over')
  await expect.poll(() => reader.type('backpack status --file ./data')).toContain('and verified')
  await reader.follow('Finishing')
  expectDifferences(expected, await trial(backpack, 'photos'), lasting)
})
