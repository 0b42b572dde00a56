// @module-tag chromium
import type { Key } from '@backpack/console'
import { expect, test } from 'vitest'
import { admin, checkPage, openConsole } from './console-page.js'

const phone = { width: 360, height: 740 }
const dayMs = 86_400_000

test('the key form creates keys with limits, and offers only the limits that a role can have', async () => {
  const { page, open, ask, signIn, press, complaints } = await openConsole(admin)
  await page.setViewportSize(phone)
  await open('#view=keys')
  await signIn()
  /** Fills in every limit before it chooses the role, and returns the secret. */
  async function create(name: string, role: string, fields: string[]): Promise<string> {
    await press('Create key')
    await page.getByLabel('Name').fill(name)
    await page.getByRole('checkbox', { name: 'photos' }).check()
    await page.getByLabel('Prefix').fill('users/1/')
    await page.getByLabel('Days until it expires').fill('90')
    await page.getByLabel(role).check()
    await expect
      .poll(() => page.locator('dialog :is(.field > label, legend)').allTextContents())
      .toEqual(['Name', 'Permissions', ...fields])
    await checkPage(page)
    await press('Create')
    const secret = await page.getByRole('textbox', { name: 'Secret key' }).inputValue()
    expect(await page.getByRole('textbox', { name: 'Node.js client' }).count()).toBe(
      name === 'prometheus' ? 0 : 1,
    )
    await press('Done')
    return secret
  }
  const secretKey = await create('uploader', 'Read and add', ['Buckets', 'Prefix', 'Days until it expires'])
  await create('prometheus', 'Only read metrics', ['Days until it expires'])
  await create('second', 'Admin', ['Buckets'])

  const keys = JSON.parse(String((await ask('GET', '/-/ui/keys')).body)) as Key[]
  const expiresAtMs = expect.toSatisfy(
    (ms: number) => Math.abs(ms - Date.now() - 90 * dayMs) < dayMs / 2,
  ) as number
  expect(
    keys.map(({ accessKey, admin, buckets, limits }) => [accessKey, admin, buckets.length, limits]),
  ).toEqual([
    ['prometheus', false, 0, { prefix: '', noDelete: false, metrics: true, expiresAtMs }],
    ['root', true, 1, undefined],
    ['second', true, 1, undefined],
    ['uploader', false, 1, { prefix: 'users/1/', noDelete: true, metrics: false, expiresAtMs }],
  ])
  const card = page.getByRole('listitem').filter({ hasText: 'uploader' })
  await expect
    .poll(() => card.textContent())
    .toMatch(/Limited.*Only the prefix users\/1\/ · Never deletes or overwrites · Valid until/)
  await checkPage(page)

  await open('#bucket=photos&view=settings')
  await page.locator('option:disabled', { hasText: 'uploader' }).waitFor({ state: 'attached' })
  await press('Sign out')
  await signIn({ accessKey: 'uploader', secretKey })
  await page.getByText('This key has limits, so it cannot be used in the console').waitFor()
  expect(complaints).toEqual([])
})

test('the quota form sets, refuses and removes a quota, and the list of buckets shows how full it is', async () => {
  const { page, open, ask, signIn, complaints } = await openConsole(admin)
  await page.setViewportSize(phone)
  const upload = async (key: string) =>
    (await ask('PUT', `/photos/${key}`, { body: Buffer.alloc(1_000_000) })).status
  expect(await upload('first')).toBe(200)
  await open('#bucket=photos&view=settings')
  await signIn()
  const form = page.getByRole('region', { name: 'Quota' })
  async function save(size: string, kind: 'good' | 'critical'): Promise<void> {
    await form.getByRole('textbox').fill(size)
    await form.getByRole('button', { name: 'Save' }).click()
    await form.locator(`.message.${kind}`).waitFor()
  }
  await save('1mb', 'good')
  for (const size of ['plenty', '0']) await save(size, 'critical')
  await checkPage(page)
  await expect.poll(() => upload('second')).toBe(403)
  await open('#')
  await page.getByText(/ of 1 MB (Nearly full|Full)/).waitFor()
  // Beside its link, the warning would have half of the width.
  const warning = page.locator('.message.warning > .grow', { hasText: 'of its quota' })
  expect((await warning.boundingBox())?.width).toBeGreaterThan(0.75 * phone.width)
  await checkPage(page)

  await open('#bucket=photos&view=settings')
  expect(await form.getByRole('textbox').inputValue()).toBe('1mb')
  await save('', 'good')
  await expect.poll(() => upload('third')).toBe(200)
  expect(complaints).toEqual([])
})
