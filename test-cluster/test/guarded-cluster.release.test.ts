// The whole cluster as processes, with all access controls: a cluster secret, an ACL, signed links. Chromium
// is the untrusted client.
// @module-tag chromium
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pollUntil } from '../src/cluster/poll-until.js'
import { workspaceFolder } from '../src/cluster/workspace-programs.js'
import { openBrowser } from '../src/helpers/browser.js'
import { GuardedCluster, guardedShard } from './helpers/guarded-cluster.js'

const photoPath = join(workspaceFolder(), 'packages/store/test/fixtures/images/animals/clown_loach_01.jpg')
const photo = readFileSync(photoPath)

const clusterSecret = 'correct horse battery staple'

let guarded: GuardedCluster

beforeAll(async () => {
  guarded = await GuardedCluster.start(
    { headers: { 'Access-Control-Allow-Origin': '*' } },
    { clusterSecret, shardCount: 2 },
  )
})

afterAll(async () => {
  await guarded?.close()
})

/** In a context without any state. */
async function withPage<Result>(use: (page: Page) => Promise<Result>): Promise<Result> {
  const context = await (await openBrowser()).newContext()
  try {
    return await use(await context.newPage())
  } finally {
    await context.close()
  }
}

/** What a page with this image shows: its width in pixels, 0 for none, and the status it came with. */
function show(link: string): Promise<{ status: number; width: number }> {
  return withPage(async (page) => {
    const response = page.waitForResponse(link)
    await page.setContent(`<img src="${link.replaceAll('&', '&amp;')}">`)
    const width = Number(await page.evaluate("document.querySelector('img').naturalWidth"))
    return { status: (await response).status(), width }
  })
}

/** In a page that comes from another gateway: another origin, as every port is. */
function runElsewhere(script: string): Promise<unknown> {
  return withPage(async (page) => {
    await page.goto(`${guarded.cluster.gateway(2).url}/ping/`)
    return page.evaluate(script)
  })
}

describe('daemons with a secret', () => {
  it('upload, copy, read and delete', async () => {
    const { cluster } = guarded
    const [shard, name] = ['2', 'pets/cat ü.jpg']
    await cluster.put(name, Buffer.alloc(1_500_000, 'meow'), { headers: { 'X-Backpack-Shard': shard } })
    await cluster.untilCopied(shard, name)
    expect((await cluster.read(shard, name, { through: 2 })).body).toHaveLength(1_500_000)
    const path = `/${shard}:pets/cat%20%C3%BC.jpg`
    expect(await cluster.request(cluster.coordinator(1), { method: 'DELETE', path })).toMatchObject({
      status: 204,
    })
    for (const id of cluster.nodesOf(shard)) {
      await pollUntil(async () => (await cluster.getFrom(id, name)).status === 410, 'it is deleted')
    }
  })

  it('take nothing from anybody else, and the admin sees all nodes up', async () => {
    const { cluster } = guarded
    const refused = await cluster.request(cluster.store(1), { method: 'PUT', path: '/a', body: 'x' })
    expect(refused.status).toBe(403)
    expect(JSON.parse(refused.body.toString())).toMatchObject({ code: 'SIGNATURE_REQUIRED' })
    expect((await cluster.request(cluster.store(1), { path: '/a' })).status).toBe(404)
    await expect.poll(() => cluster.admin('status', '--verbose')).not.toMatch(/no answer/)
  })

  it('show the secret in no output and no argument', () => {
    const { cluster } = guarded
    for (const each of [cluster.store(1), cluster.coordinator(1), cluster.replicator(1)]) {
      expect(each.output).not.toContain(clusterSecret)
      expect(readFileSync(`/proc/${each.pid}/cmdline`, 'utf8')).not.toContain(clusterSecret)
    }
  })
})

describe('a browser', () => {
  it('shows an image by a signed link until that expires', async () => {
    const name = 'fish & chips/loach.jpg'
    const put = new URL(await guarded.link({ upload: true, name }))
    const httpRequest = { method: 'PUT', path: put.pathname + put.search, body: photo } as const
    expect((await guarded.cluster.request(guarded.cluster.gateway(1), httpRequest)).status).toBe(200)

    const shown = await show(await guarded.link({ name }))
    expect(shown.status).toBe(200)
    expect(shown.width).toBeGreaterThan(0)

    const link = await guarded.link({ name, expires: '1s' })
    const { pathname, search } = new URL(link)
    const status = async () =>
      (await guarded.cluster.request(guarded.cluster.gateway(1), { path: pathname + search })).status
    await pollUntil(async () => (await status()) !== 200, 'the link has expired')
    expect(await show(link)).toEqual({ status: 403, width: 0 })
  })

  it('uploads from a page of another origin straight to a signed link, and reads it there', async () => {
    const name = 'from a page.jpg'
    const put = await guarded.link({ upload: true, name })
    const uploaded = await runElsewhere(`(async () => {
      const bytes = Uint8Array.from(atob(${JSON.stringify(photo.toString('base64'))}), (each) => each.charCodeAt(0))
      const body = new Blob([bytes], { type: 'image/jpeg' })
      const answer = await fetch(${JSON.stringify(put)}, { method: 'PUT', body })
      return { status: answer.status, reply: await answer.json() }
    })()`)
    expect(uploaded).toMatchObject({ status: 200, reply: { bucket: guardedShard, key: name } })

    const link = await guarded.link({ name })
    const read = await runElsewhere(`(async () => {
      const answer = await fetch(${JSON.stringify(link)})
      const bytes = new Uint8Array(await answer.arrayBuffer())
      return { type: answer.headers.get('content-type'), sizeBytes: bytes.length, refused: await (async () => {
        const refusal = await fetch(${JSON.stringify(link.replace('signature=', 'signature=0'))})
        return { status: refusal.status, said: await refusal.text() }
      })() }
    })()`)
    expect(read).toMatchObject({ type: 'image/jpeg', sizeBytes: photo.length, refused: { status: 403 } })
  })
})

describe('an uploaded page', () => {
  const [shard, mark] = ['2', 'document.documentElement.id = "ran"']
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><script>${mark}</script></svg>`
  const pages = [
    ['page.svg', 'image/svg+xml', svg],
    ['page.html', 'text/html', `<!doctype html><img src="x" onerror='${mark}'><script>${mark}</script>`],
    [
      'page.xhtml',
      'application/xhtml+xml',
      `<html xmlns="http://www.w3.org/1999/xhtml"><script>${mark}</script></html>`,
    ],
  ] as const

  it.each(pages)('runs no script, wherever it is opened: %s', async (name, type, text) => {
    const { cluster } = guarded
    await cluster.put(name, text, { headers: { 'X-Backpack-Shard': shard, 'Content-Type': type } })
    await cluster.untilCopied(shard, name)
    const links = [
      ...cluster.nodesOf(shard).map((id) => `${cluster.store(id).url}/${name}`),
      `${cluster.coordinator(1).url}/${shard}:${name}`,
      `${cluster.gateway(1).url}/get/${shard}/${name}`,
    ]
    await withPage(async (page) => {
      for (const link of links) {
        expect((await page.goto(link))?.status()).toBe(200)
        expect(await page.locator(':root').getAttribute('id'), link).toBeNull()
      }
    })
  })

  it('is still an image in other pages, if it is an SVG', async () => {
    const link = `${guarded.cluster.coordinator(1).url}/${shard}:page.svg`
    expect(await show(link)).toEqual({ status: 200, width: 40 })
  })
})
