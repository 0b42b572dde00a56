// @module-tag chromium
// What the forms for settings and keys accept, ask and report.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { admin, keepPictures, loseResponses, openConsole } from './console-page.js'

async function signedIn(fragment = '#view=settings&bucket=photos') {
  const directory = temporaryDirectory()
  const opened = await openConsole({ ...admin, directory })
  const { page } = opened
  await opened.open(fragment)
  await opened.signIn()
  const run = async (words: string) => {
    const result = await runHosted('backpack', [...words.split(' '), '--file', directory])
    expect(result, words).toMatchObject({ code: 0 })
    return result.stdout
  }
  const section = (name: string) => page.getByRole('region', { name })
  const save = (name: string) => section(name).getByRole('button', { name: 'Save' }).click()
  return { ...opened, directory, run, section, save }
}

test('a folder is the same folder in every spelling, in every field and in the commands', async () => {
  const { page, ask, putAll, run, section, save, complaints } = await signedIn()
  const paths = ['photos/public/a.jpg', 'photos/publicity/a.jpg']
  await putAll(paths)
  const statuses = () =>
    Promise.all(paths.map(async (path) => (await ask('GET', `/${path}`, { user: undefined })).status))
  async function saveAccess(): Promise<void> {
    await save('Public access')
    await section('Public access').locator('.message.good').waitFor()
  }
  /** The open page follows the other client. */
  async function untilPageShows(choice: string): Promise<void> {
    await page.evaluate("dispatchEvent(new Event('focus'))")
    await expect.poll(() => page.getByLabel(choice).isChecked()).toBe(true)
  }
  for (const text of ['public/', 'public', 'public/*']) {
    await page.getByLabel('Some folders').check()
    await page.getByLabel('Public folders').fill(text)
    await saveAccess()
    expect(await statuses(), text).toEqual([200, 403])
    await expect.poll(() => page.getByLabel('Public folders').inputValue()).toBe('public/')
    await keepPictures(page, 'public-folders')
    await run(`bucket deny photos * --prefix ${text}`)
    await untilPageShows('Nothing')
    expect(await run(`bucket allow photos * --prefix ${text}`)).toContain('may read "public/*"')
    expect(await run(`key create k${text.length} --bucket photos --prefix ${text}`)).toContain('"public/"')
    await untilPageShows('Some folders')
    await run('bucket deny photos *')
    await untilPageShows('Nothing')
  }
  await page.getByLabel('Variants in some sizes').check()
  await page.getByLabel('Widths').fill('400')
  await page.getByLabel('Only in these folders').fill('a\nb/\nc/*\nthumb_*')
  await saveAccess()
  await expect.poll(() => page.getByLabel('Only in these folders').inputValue()).toBe('a/\nb/\nc/\nthumb_*')
  expect(complaints).toEqual([])
})

test('an admin is asked before it loses a bucket, and a new admin key begins with all buckets', async () => {
  const { page, ask, run, press, section, save } = await signedIn()
  const dialog = page.getByRole('dialog')
  await section('Access of keys').getByRole('combobox').selectOption('root')
  for (const [level, verb] of Object.entries({ 'Read only': 'write to', None: 'read' })) {
    await page.getByLabel(level, { exact: true }).check()
    await save('Access of keys')
    await dialog.getByText(`No admin key will be able to ${verb} bucket photos`).waitFor()
    await keepPictures(page, 'lockout')
    await press('Cancel')
    await section('Access of keys').getByText('Nothing was changed').waitFor()
    expect((await ask('PUT', '/photos/a')).status).toBe(200)
  }

  await page.getByRole('link', { name: 'Keys' }).click()
  await press('Create key')
  await page.getByLabel('Admin:').check()
  expect(await page.getByLabel('photos').isChecked()).toBe(true)
  await press('Cancel')
  const created = JSON.parse(await run('key create bare --admin --json')) as typeof admin
  await press('Sign out')
  await page.getByLabel('Access key').fill(created.accessKey)
  await page.getByLabel('Secret key').fill(created.secretKey)
  await press('Sign in')
  await press('Revoke root')
  await press('Revoke')
  await dialog.getByText('No admin key will be able to read bucket photos').waitFor()
  expect((await ask('PUT', '/photos/a')).status).toBe(200)
  await press('Continue')
  await page.getByText('Revoked key root').waitFor()
})

test('a key that would end with its only bucket is named first', async () => {
  const { page, ask, open, run, press, section, save } = await signedIn('')
  await ask('PUT', '/shop')
  await run('key create site --bucket shop')
  await run('key create limited --bucket shop --prefix a/')
  await run('key create both --bucket shop --bucket photos')
  await open('#view=settings&bucket=shop')
  await page.reload()
  await press('Delete bucket')
  await page
    .getByRole('dialog')
    .getByText('These keys have no other bucket, and end with it: limited, site.')
    .waitFor()
  await keepPictures(page, 'delete-bucket')
  await press('Cancel')
  await section('Access of keys').getByRole('combobox').selectOption('site')
  await page.getByLabel('None', { exact: true }).check()
  await save('Access of keys')
  await page.getByRole('dialog').getByText('Key site has no other bucket, so it will end').waitFor()
})

test('errors name the fields, and the settings show what is stored', async () => {
  const { page, ask, directory, section, save } = await signedIn()
  const errorIn = (name: string) => section(name).getByRole('alert').textContent()
  await page.getByLabel('Variants in some sizes').check()
  await save('Public access')
  expect(await errorIn('Public access')).toBe('Widths: enter at least one, or another variant.')
  await page.getByLabel('Only images').check()
  await page.getByLabel('Largest file').fill('big')
  await save('Accepted files')
  expect(await errorIn('Accepted files')).toMatch(/^Largest file: must be a size/)
  await page.getByLabel('Largest file').fill('80kb')
  for (const type of ['JPEG', 'PNG', 'WEBP', 'HEIC']) await page.getByLabel(type).uncheck()
  await save('Accepted files')
  await section('Accepted files').getByText('Types: select at least one.').waitFor()
  await page.getByLabel('JPEG').check()
  await save('Accepted files')
  await section('Accepted files').locator('.message.good').waitFor()
  const abort =
    '<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>'
  const rule = `<Rule><ID>r</ID><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter>${abort}</Rule>`
  await ask('PUT', '/photos?lifecycle', { body: `<LifecycleConfiguration>${rule}</LifecycleConfiguration>` })
  await page.reload()
  expect(await page.getByLabel('Largest file').inputValue()).toBe('80kb')
  await page.getByText('Unfinished uploads whose key begins with “tmp/” end within 1 day.').waitFor()
  await page.getByText(`backpack bucket notify photos URL --file ${directory}`).waitFor()
})

test('a key whose response was lost is shown with its secret, and to no other sender', async () => {
  const { page, ask, run, press } = await signedIn('#view=keys')
  await loseResponses(page, 'keys')
  await press('Create key')
  await page.getByLabel('Name').fill('site')
  await page.getByLabel('photos').check()
  const sending = page.waitForRequest((request) => request.method() === 'POST')
  await press('Create')
  const token = await page.getByRole('textbox', { name: 'Secret key' }).inputValue()
  expect((await ask('PUT', '/photos/a', { user: 'site', token })).status).toBe(200)
  await press('Done')
  await page.getByRole('heading', { name: 'site', exact: true }).waitFor()

  const other = JSON.parse(await run('key create other --admin --json')) as typeof admin
  const id = (await sending).headers()['x-backpack-change']!
  const headers = { 'x-backpack-change': id, 'x-backpack-recall': 'true' }
  for (const sender of [{ user: undefined }, { user: other.accessKey, token: other.secretKey }]) {
    const { body } = await ask('POST', '/-/ui/keys', { ...sender, headers, body: '{}' })
    expect(JSON.parse(String(body))).toMatchObject({ code: 'OutcomeUnknown' })
  }
})

test('a full bucket is named among many warnings', async () => {
  const { page, open } = await openConsole()
  const alarm = (message: string, bucket?: string) => ({ severity: 'warning', message, remedy: '', bucket })
  const alarms = [...'abcdefg'].map((each) => alarm(`Warning ${each}`))
  alarms.splice(3, 0, alarm('Bucket photos is full', 'photos'))
  await page.route('**/-/ui/health', (route) => route.fulfill({ json: { alarms } }))
  await open()
  await page.getByText('Bucket photos is full', { exact: true }).waitFor()
  await page.getByText('3 more warnings').waitFor()
  await keepPictures(page, 'warnings')
})
