// `bucket variants --mark`. The coordinator's marks.slow.test.ts checks the pictures themselves.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keyVariables, startedCommand } from '../start/started.js'

const drawing = (colour: string) =>
  `<svg xmlns="http://www.w3.org/2000/svg" width="80" height="40"><path d="M0 0h80v40H0" fill="${colour}"/></svg>`

test('strangers get only variants with the current mark', async () => {
  const [directory, folder] = [temporaryDirectory(), temporaryDirectory()]
  const config = join(folder, 'images.yaml')
  const limits = { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 }
  writeFileSync(config, JSON.stringify({ marks: { logo: { file: 'logo.svg' } }, unlisted: 'round', limits }))
  const start = (colour: string, workers: string) => {
    writeFileSync(join(folder, 'logo.svg'), drawing(colour))
    return startedCommand([directory, '--images-config', config, '--workers', workers], keyVariables)
  }
  const publish = async (words: string, expectedCode = 0) => {
    const args = ['bucket', 'variants', 'photos', ...words.split(' '), '--file', directory]
    const { code, stdout, stderr } = await runHosted('backpack', args)
    expect(code, stderr).toBe(expectedCode)
    return stdout + stderr
  }
  let server = await start('red', '1')
  const read = async (client: 'anonymous' | 'signed', query: string, headers = {}) => {
    const response = await server[client].request('GET', `/photos/a?${query}`, undefined, { headers })
    const body = Buffer.from(await response.arrayBuffer())
    return response.ok ? body.toString('base64') : response.status
  }
  await server.signed.request('PUT', '/photos/a', drawing('teal'))
  const [clean, marked] = [await read('signed', 'w=40'), await read('signed', 'w=40&mark=logo')]
  expect([typeof clean, typeof marked, clean === marked]).toEqual(['string', 'string', false])

  await publish('--widths 40 --mark logo.svg', 2)
  await publish('--signed-only --mark logo', 2)
  expect(await publish('--widths 40 --mark other', 2)).toContain('has no watermark other')
  expect(await read('anonymous', 'w=40')).toBe(403)
  await publish('--widths 40 --mark logo')
  expect(await publish('w=40&mark=other --widths 40 --ratios 1:1')).toContain('with the watermark logo')
  for (const query of ['w=40', 'w=40&mark=', 'w=40&mark=other', 'w=999', 'h=9', 'w=40&h=20&fit=min'])
    expect(await read('anonymous', query), query).toBe(marked)
  expect(await read('anonymous', 'w=30&h=31&fit=min')).toBe(
    await read('signed', 'w=40&h=40&fit=min&mark=logo'),
  )
  for (const query of ['', 'w=40&mark=0', 'w=40&rect=0,0,9,9'])
    expect(await read('anonymous', query), query).toBe(403)
  expect(await read('signed', 'w=40')).toBe(clean)
  await server.stop()

  server = await start('yellow', '2')
  const changed = await read('anonymous', 'w=40', { 'if-modified-since': new Date().toUTCString() })
  expect([typeof changed, changed === marked, changed === clean]).toEqual(['string', false, false])
  await publish('--widths 40 --no-mark')
  await expect.poll(() => read('anonymous', 'w=40')).toBe(clean)
  await server.stop()
})
