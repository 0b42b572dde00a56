// The console of a one-process server in Chromium.
import { openBrowser } from '@backpack/test-cluster/browser'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import axe from 'axe-core'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pMap from 'p-map'
import sharp from 'sharp'
import { expect, onTestFinished } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../../server/src/index.js'
import { bytesOf, prepare, type RequestToSign, tokenOf } from '../api/s3/signing.js'

export type Page = Awaited<ReturnType<Awaited<ReturnType<typeof openBrowser>>['newPage']>>

export const admin = { accessKey: 'root', secretKey: tokenOf('root') }

/** A `host` resolves to the server, and is not a secure context. `timeZone` is the browser's. */
export async function openConsole(
  { timeZone = 'UTC', ...options }: BackpackOptions & { timeZone?: string } = {},
  host = '127.0.0.1',
  launch = openBrowser,
) {
  const server = await startBackpack(options)
  onTestFinished(() => server.close())
  const { port } = new URL(server.url)
  const origin = `http://${host}:${port}`
  const browser = await launch()
  const viewport = { width: 1_280, height: 800 }
  const page = await (
    await browser.newContext({
      viewport,
      locale: 'en-US',
      timezoneId: timeZone,
      hasTouch: host !== '127.0.0.1',
    })
  ).newPage()
  page.setDefaultTimeout(120_000)
  /** Script errors, policy violations, dialogs and requests to other origins. */
  const complaints: string[] = []
  page.on(
    'console',
    (message) => message.text().startsWith('Failed to load resource') || complaints.push(message.text()),
  )
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('dialog', (dialog) => void (complaints.push(dialog.message()), dialog.dismiss()))
  page.on(
    'request',
    (request) =>
      request.url().startsWith(`${origin}/`) ||
      request.url().startsWith('data:') ||
      complaints.push(request.url()),
  )

  /** Signed by the admin key, if the server has one. */
  async function ask(method: string, target: string, sent: RequestToSign = {}) {
    const request = await prepare(method, target, {
      user: options.accessKey,
      ...sent,
      headers: { host: 'localhost', ...sent.headers },
    })
    const { status, headers, body } = await requestOnce(Number(port), bytesOf(request), {
      head: method === 'HEAD',
    })
    return { status, body, headers: new Map(headers.map(([name, value]) => [name.toLowerCase(), value])) }
  }

  async function signIn({ accessKey, secretKey } = admin): Promise<void> {
    await page.getByLabel('Access key').fill(accessKey)
    await page.getByLabel('Secret key').fill(secretKey)
    await page.keyboard.press('Enter')
  }

  const open = (fragment = '') => page.goto(`${origin}/-/ui${fragment}`)
  /** The topmost dialog is the last in the document. */
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()
  const putAll = (paths: readonly string[]) =>
    pMap(paths, (path) => ask('PUT', `/${path}`, { body: path }), { concurrency: 16 })
  /** Those of the first page. */
  const keysIn = async (prefix = '') =>
    String((await ask('GET', `/photos?prefix=${prefix}`)).body).match(/(?<=<Key>)[^<]*/g) ?? []
  return {
    putAll,
    keysIn,
    page,
    server,
    origin,
    setupCode: server.setupCode ?? '',
    complaints,
    ask,
    signIn,
    open,
    press,
  }
}

/** At the current size, in both colour schemes: axe-core finds no violation, and the page is not wider than the window. */
export async function checkPage(page: Page): Promise<void> {
  // What disappears during the check would leave axe-core with a detached element.
  const passing = page.locator('[data-notice]:not(.critical), .uploads:not(:has(ul)), .task')
  await expect.poll(() => passing.count()).toBe(0)
  if (await page.evaluate("typeof axe === 'undefined'")) await page.evaluate(`${axe.source}; 0`)
  // The schemes differ only in their colours, so the other rules run once.
  for (const [colorScheme, options] of [
    ['dark', "{ runOnly: ['color-contrast', 'link-in-text-block'] }"],
    ['light', '{}'],
  ] as const) {
    await page.emulateMedia({ colorScheme })
    const { violations } = await page.evaluate<axe.AxeResults>(`axe.run(document, ${options})`)
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join()}`)).toEqual([])
  }
  await expect.poll(() => page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
}

/** Set BACKPACK_SCREENSHOTS to a directory to keep pictures of the page at the widths of a phone and a desktop. */
export async function keepPictures(page: Page, name: string): Promise<void> {
  const directory = process.env['BACKPACK_SCREENSHOTS']
  if (!directory) return
  const size = page.viewportSize()!
  for (const width of [390, 1_280]) {
    await page.setViewportSize({ width, height: 800 })
    await page.screenshot({ path: join(directory, `${name}-${width}.png`) })
  }
  await page.setViewportSize(size)
}

/**
 * Lets the requests to a route reach the server, and drops the responses to those from `first` to `last`, counted from 1. A request
 * for no objects does not count.
 */
export async function loseResponses(page: Page, route: string, first = 1, last = first): Promise<void> {
  let count = 0
  await page.route(new RegExp(`/-/ui/${route}(?:\\?|$)`), async (intercepted) => {
    const body = intercepted.request().postData()
    if (body === null || body === '{"keys":[]}' || ++count < first || count > last)
      return intercepted.continue()
    await intercepted.fetch()
    await intercepted.abort('connectionreset')
  })
}

export function tile(page: Page, name: string): ReturnType<Page['getByTitle']> {
  return page.getByTitle(name, { exact: true })
}

/** Waits for a notice. Dismisses it, or presses its other button. */
export async function answerNotice(page: Page, text: string, button = 'Dismiss'): Promise<void> {
  await page.locator('[data-notice]').filter({ hasText: text }).getByRole('button', { name: button }).click()
}

export function namesOn(page: Page): Promise<string[]> {
  return page.locator('.tile .name').allTextContents()
}

/** As the operating system does it, so that folders arrive as folders. */
export async function drop(page: Page, files: string[]): Promise<void> {
  const session = await page.context().newCDPSession(page)
  const event = { x: 300, y: 400, data: { items: [], files, dragOperationsMask: 1 } }
  for (const type of ['dragEnter', 'dragOver'] as const)
    await session.send('Input.dispatchDragEvent', { type, ...event })
  await page.getByText('Drop to upload').waitFor()
  await session.send('Input.dispatchDragEvent', { type: 'drop', ...event })
}

/** The contents by path, as Python's zipfile reads them, with their checksums verified. */
export function unzip(file: string): Record<string, string> {
  const script = `import json, sys, zipfile
z = zipfile.ZipFile(sys.argv[1])
print(json.dumps({n: z.read(n).decode('latin1') for n in z.namelist()}))`
  return JSON.parse(
    execFileSync('python3', ['-c', script, file], { encoding: 'utf8', maxBuffer: 2 ** 28 }),
  ) as Record<string, string>
}

export function waitForFocus(locator: ReturnType<Page['locator']>): Promise<void> {
  return locator.and(locator.page().locator(':focus')).waitFor()
}

/** Image options with the watermark `logo`. */
export function withLogo(): NonNullable<BackpackOptions['images']> {
  const file = join(temporaryDirectory(), 'logo.svg')
  writeFileSync(
    file,
    '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="8"><path d="M0 0h40v8H0" fill="red"/></svg>',
  )
  return {
    marks: { logo: { file, tile: true } },
    limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 },
  }
}

export function photo(width = 640, height = 480): Promise<Buffer> {
  return sharp({ create: { width, height, channels: 3, background: 'teal' } })
    .jpeg()
    .toBuffer()
}
