// @module-tag chromium
import type { Safety } from '@backpack/console'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { answerNotice, checkPage, namesOn, openConsole, photo, tile } from './console-page.js'

const timeZone = 'Asia/Kolkata'

/** The copy takes a few seconds for the folder `2019`. Then the large files occupy all its slots, so it never reaches `trip`. */
async function movingBucket() {
  const [old, directory, linked] = [temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]
  for (const folder of ['2019', 'trip']) mkdirSync(join(old, folder))
  for (let at = 0; at < 64; at++) writeFileSync(join(old, `2019/${at}.txt`), Buffer.alloc(80))
  for (let at = 0; at < 8; at++) writeFileSync(join(old, `large-${at}.mov`), Buffer.alloc(1e6))
  writeFileSync(join(old, '.htaccess'), 'Deny from all')
  for (const path of [join(old, 'trip/a.jpg'), join(old, 'trip/b.jpg'), join(linked, 'c.jpg')])
    writeFileSync(path, await photo())
  symlinkSync(linked, join(old, '2018'))
  const opened = await openConsole({ directory, timeZone })
  async function setOrigin(...options: string[]): Promise<void> {
    const words = ['bucket', 'origin', 'photos', old, ...options, '--file', directory]
    expect(await runHosted('backpack', words)).toMatchObject({ code: 0 })
  }
  await setOrigin('--rate', '1kb')
  return { ...opened, setOrigin }
}

test('a bucket that moves in can be browsed, and nothing takes its list for complete', async () => {
  const { page, open, ask, press, setOrigin, complaints } = await movingBucket()
  expect((await ask('GET', '/photos/trip/a.jpg')).status).toBe(200)
  expect((await ask('GET', '/photos?list-type=2')).status).toBe(400)
  await open()
  await page.getByText('the count is partial').click()
  await page.getByRole('checkbox', { name: 'trip' }).click()
  for (const action of ['Download', 'Rename', 'Move', 'Delete']) {
    await press(action)
    await answerNotice(page, 'This would miss the objects that are not copied yet.')
  }

  await open('#bucket=photos&folder=trip/')
  await expect.poll(() => namesOn(page)).toEqual(['a.jpg'])
  const note = page.getByText('the list is partial')
  await note.waitFor()
  await page.getByRole('checkbox', { name: 'a.jpg' }).click()
  await press('Delete')
  await page.getByText('Delete this object?').waitFor()
  await press('Delete')
  await page.getByText('Nothing has been copied here yet').waitFor()

  await setOrigin('--follow-links')
  await note.waitFor({ state: 'detached' })
  await tile(page, 'b.jpg').waitFor()
  expect(complaints).toEqual([])
})

test('the health page shows the progress, the end in local time, and what is left behind', async () => {
  const { page, open, ask, setOrigin, complaints } = await movingBucket()
  const move = async () => (JSON.parse(String((await ask('GET', '/-/ui/safety')).body)) as Safety).moves[0]!
  await expect.poll(move).toMatchObject({ phase: 'copying', endsAtMs: expect.any(Number) as number })
  await page.setViewportSize({ width: 360, height: 740 })
  const response = page.waitForResponse('**/safety')
  await open('#view=health')
  const { endsAtMs = 0, doneBytes } = ((await (await response).json()) as Safety).moves[0]!
  const card = page.getByRole('region', { name: 'Move into photos' })
  const end = new Date(endsAtMs).toLocaleString('en-US', {
    dateStyle: 'medium',
    timeStyle: 'short',
    timeZone,
  })
  await card.getByText(`Expected to end on ${end}`).waitFor()
  expect(await card.getByRole('progressbar').getAttribute('value')).toBe(String(doneBytes))
  await checkPage(page)

  await setOrigin()
  await card.getByText('Not finished: 1 left behind').waitFor()
  expect(await card.getByRole('listitem').textContent()).toMatch(
    /2018.*backpack bucket origin .* --follow-links/,
  )
  await card.getByText('leaves out 1 hidden or system file').waitFor()

  await setOrigin('--follow-links')
  await card.getByText('Copied and verified').waitFor()
  await card.getByText('backpack bucket origin photos --off').waitFor()
  expect(complaints).toEqual([])
})
