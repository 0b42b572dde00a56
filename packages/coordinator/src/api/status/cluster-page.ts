// The status page, `GET /-/ui`. It is one static file, which fetches /-/cluster.
import { uncached } from '@backpack/protocol'
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

export interface ClusterPage {
  readonly html: string
  readonly headers: Readonly<Record<string, string>>
}

/** Undefined if this package was bundled into another one without its pages. */
export async function readClusterPage(): Promise<ClusterPage | undefined> {
  let html: string
  try {
    const manifest = createRequire(import.meta.url).resolve('@backpack/coordinator/package.json')
    html = await readFile(new URL('pages/cluster.html', pathToFileURL(manifest)), 'utf8')
  } catch {
    return undefined
  }
  return { html, headers: { 'Content-Type': 'text/html; charset=utf-8', ...headersFor(html) } }
}

/** Only the style and the script of the page itself may run, and it may send requests only to this coordinator. */
function headersFor(html: string): Record<string, string> {
  const policy = [
    "default-src 'none'",
    `style-src ${hashesOf(html, 'style')}`,
    `script-src ${hashesOf(html, 'script')}`,
    "connect-src 'self'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ]
  return {
    'Cache-Control': uncached,
    'Content-Security-Policy': policy.join('; '),
    'Referrer-Policy': 'no-referrer',
    'X-Content-Type-Options': 'nosniff',
  }
}

function hashesOf(html: string, tag: 'style' | 'script'): string {
  const texts = [...html.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, 'gs'))].map(([, text = '']) => text)
  return texts.map((text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`).join(' ')
}
