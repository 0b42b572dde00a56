// What an operator learns about the configuration file in use.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { LiveConfig } from '../../../../src/api/gateway/config/live-config.js'

/** Long enough that the timer never fires during a test. */
const never = 3_600
const base = { address: '127.0.0.1:0', 'bucket-update-interval': never }

let file = ''
let warned: { readonly details: object; readonly message: string }[] = []
let refused = 0

beforeEach(() => {
  file = join(temporaryDirectory(), 'gateway.json')
  warned = []
  refused = 0
})

const write = (proxy: object) => writeFileSync(file, JSON.stringify({ proxy: { ...base, ...proxy } }))

async function opened(proxy: object): Promise<LiveConfig> {
  write(proxy)
  const live = await LiveConfig.open(file, {
    log: {
      info() {},
      warn: (details: object, message: string) => warned.push({ details, message }),
      error: () => refused++,
    },
  })
  onTestFinished(() => live.close())
  return live
}

const clockGoesOn = (atMs: number) => until(() => Date.now() > atMs, 'the clock goes on')

test('the file is validated even while a configuration sent over HTTP overrides it', async () => {
  const live = await opened({})
  await live.replace({ proxy: { ...base, 'disable-config-update-for-seconds': never } })
  const { checkedAtMs } = live
  writeFileSync(file, 'proxy: {')
  await clockGoesOn(checkedAtMs)
  await live.reread()
  expect([live.checkedAtMs, refused]).toEqual([checkedAtMs, 1])
  write({ 'idle-timeout': 5 })
  await live.reread()
  expect(live.checkedAtMs).toBeGreaterThan(checkedAtMs)
  expect(live.config.idleTimeoutMs).toBe(60_000)
})

test('a configuration sent over HTTP does not mark the file as valid', async () => {
  const live = await opened({})
  const { checkedAtMs } = live
  await clockGoesOn(checkedAtMs)
  await live.replace({ proxy: base })
  expect(live.checkedAtMs).toBe(checkedAtMs)
})

test('after a configuration sent over HTTP, the file is reloaded when the override expires, or by timer', async () => {
  const live = await opened({})
  const held = { ...base, 'disable-config-update-for-seconds': 120 }
  expect(await live.replace({ proxy: held })).toEqual({ heldMs: 120_000, fileReadInMs: 120_000, ignored: [] })
  const replaced = await live.replace({ proxy: { ...base, 'bucket-update-interval': 600 } })
  expect(replaced).toEqual({ heldMs: 0, fileReadInMs: 600_000, ignored: [] })
})

test('a root that is not a folder causes a warning, at startup and after a change', async () => {
  const noFolder = 'the root of the static files is no folder: all of them are 404'
  const root = join(file, '..', 'public')
  const live = await opened({ root })
  expect(warned).toEqual([{ details: { root }, message: noFolder }])
  await live.reread()
  expect(warned).toHaveLength(1)
  mkdirSync(join(root, 'photos'), { recursive: true })
  writeFileSync(join(root, 'page'), '')
  write({ root: join(root, 'photos') })
  await live.reread()
  expect(warned).toHaveLength(1)
  write({ root: join(root, 'page') })
  await live.reread()
  expect(warned).toHaveLength(2)
})
