// @module-tag chromium
// @module-tag linux
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { drop, openConsole } from './console-page.js'

test('the odd entries of a dropped folder are listed, and the other files are uploaded', async () => {
  const { page, ask, open } = await openConsole()
  const folder = join(temporaryDirectory(), 'd')
  const latin1 = (name: string) => Buffer.from(join(folder, name), 'latin1')
  const deep = join(...Array<string>(5).fill('x'.repeat(250)))
  for (const name of ['sub/caf\xe9', deep]) mkdirSync(latin1(name), { recursive: true })
  for (const name of [
    'a.txt',
    '.DS_Store',
    'caf\xe9.txt',
    'sub/caf\xe9/b.txt',
    'sub/c.txt',
    'z.txt',
    `${deep}/long.txt`,
  ])
    writeFileSync(latin1(name), 'x')
  symlinkSync('nowhere', join(folder, 'dangling'))
  await open('#bucket=photos')
  await page.getByText('Drop photos or folders here').waitFor()
  await page.route('**/z.txt', (route) => route.abort())
  await drop(page, [folder])

  await page.getByText('Uploaded 2 of 6 files').waitFor()
  await page.getByText('Skipped 1 hidden or system file').waitFor()
  const problems = page.getByRole('list', { name: 'Files that were not uploaded' }).getByRole('listitem')
  expect((await problems.allTextContents()).sort()).toEqual([
    expect.stringMatching(/^d\/sub\/…: A name in this folder is not UTF-8/),
    expect.stringMatching(/^d\/x+.*long\.txt: .*1,?024 bytes/),
    'd/z.txt: The server is unreachable.',
    expect.stringMatching(/^d\/…: A name in this folder is not UTF-8/),
  ])
  const listing = (await ask('GET', '/photos')).body.toString()
  expect(listing.match(/(?<=<Key>)[^<]*/g)).toEqual(['d/a.txt', 'd/sub/c.txt'])

  rmSync(join(folder, 'z.txt'))
  await page.getByRole('button', { name: 'Try again' }).click()
  await problems.getByText('The browser cannot read it').waitFor()
})
