import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { started } from '../../start/started.js'

test('a cache that has only the date of the replaced version notices a rewind', async () => {
  const directory = temporaryDirectory()
  const url = `${(await started({ directory })).url}/photos/a.svg`
  const upload = async (width: number) => {
    const body = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="9"/>`
    await fetch(url, { method: 'PUT', body })
    return (await fetch(url, { method: 'HEAD' })).headers.get('last-modified') ?? ''
  }
  const good = await upload(10)
  const between = new Date(Date.parse(good) + 1_000)
  await until(() => Date.now() > between.getTime() + 100, 'another second has begun')
  const bad = await upload(20)
  const rewind = ['rewind', 'photos', '--to', between.toISOString(), '--yes', '--file', directory]
  expect(await runHosted('backpack', rewind)).toMatchObject({ code: 0 })
  const later = new Date(Date.now() + 2_000).toUTCString()
  for (const query of ['', '?w=5']) {
    const statusOf = async (date: string) =>
      (await fetch(url + query, { headers: { 'if-modified-since': date } })).status
    expect(await Promise.all([good, bad, later].map(statusOf)), query).toEqual([304, 200, 304])
  }
})
