// The console, `GET /-/ui`: one static file, which the build makes of packages/console. It contains no data.
import type { Health } from '@backpack/console'
import { uncached } from '@backpack/protocol'
import { findBuiltFile, shellWord } from '@backpack/system'
import { type ClusterSnapshot, nameOfStore, programFor } from '@backpack/cluster-model'
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { gzipSync } from 'node:zlib'
import { type Core, describeVariantCache } from '../../core/index.js'
import type { ApiResponse } from '../common/messages.js'

/** A port without S3 shows only the health of the cluster. */
type Views = 'all' | 'health'

interface Page {
  readonly html: Buffer
  readonly compressed: Buffer
  readonly policy: string
}

const pages = new Map<Views, Page>()

/** 404 if this package was bundled into another one without its page. */
export async function consolePage(views: Views, acceptEncoding = ''): Promise<ApiResponse> {
  const page = pages.get(views) ?? (await readPage(views))
  if (page === undefined) {
    const body = Buffer.from(JSON.stringify({ error: 'The page is not installed', code: 'NOT_FOUND' }))
    return { status: 404, headers: { 'Content-Type': 'application/json; charset=utf-8' }, body }
  }
  pages.set(views, page)
  const isCompressed = /\bgzip(?:,|$)/.test(acceptEncoding)
  const headers = {
    'Content-Type': 'text/html; charset=utf-8',
    ...(isCompressed && { 'Content-Encoding': 'gzip' }),
    'Cache-Control': uncached,
    'Content-Security-Policy': page.policy,
    'Referrer-Policy': 'same-origin',
    'X-Content-Type-Options': 'nosniff',
  }
  return { status: 200, headers, body: isCompressed ? page.compressed : page.html }
}

/** The response to `GET /-/ui/health`. */
export async function describeHealth(core: Core): Promise<Health> {
  const described = await core.status.describe()
  const snapshot = core.snapshot()
  return {
    ...described,
    servers: described.servers.map(({ id, up }) => ({ id, up, name: nameOfStore(snapshot, 'Store', id) })),
    events: (described.events ?? []).map((backlog) => ({
      ...backlog,
      listCommand: commandFor(snapshot, `bucket notify ${backlog.bucket} --failed`),
    })),
    variantCache: describeVariantCache(
      snapshot,
      (id) => core.status.nodeFigures(id),
      described.variantRequests,
    ),
    history: core.status.history(),
  }
}

/** A command that works from any directory of this machine. Only for administrators, because it names the data directory. */
export function commandFor(snapshot: ClusterSnapshot, words: string): string {
  const { dataDirectory } = snapshot
  return `${programFor(snapshot)} ${words}${dataDirectory === undefined ? '' : ` --file ${shellWord(dataDirectory)}`}`
}

async function readPage(views: Views): Promise<Page | undefined> {
  const file = findBuiltFile('console.html', import.meta.url)
  if (file === undefined) return undefined
  const text = (await readFile(file, 'utf8')).replace('<body>', `<body data-views="${views}">`)
  // Scripts are allowed by their hash and not by their origin, which uploaded files share.
  const policy = [
    "default-src 'none'",
    `style-src ${hashOf(text, 'style')}`,
    `script-src ${hashOf(text, 'script')}`,
    "connect-src 'self'",
    "img-src 'self' data:",
    "media-src 'self'",
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join('; ')
  return { html: Buffer.from(text), compressed: gzipSync(text), policy }
}

function hashOf(html: string, tag: 'style' | 'script'): string {
  const text = html.slice(html.indexOf(`<${tag}>`) + tag.length + 2, html.indexOf(`</${tag}>`))
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`
}
