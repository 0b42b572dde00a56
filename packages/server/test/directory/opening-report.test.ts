import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { spawn } from 'node:child_process'
import { readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DirectoryWait } from '../../src/directory/directory-lock.js'
import { OpeningReport, readOpening } from '../../src/directory/opening-report.js'
import { IndexWait } from '../../src/start/index-wait.js'

const healthCheck = fileURLToPath(new URL('../../../../docs/docker/health-check.mjs', import.meta.url))

function fakeIntervals(): void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
}

function fileWith(fields: object): string {
  return JSON.stringify({
    format: 1,
    atMs: Date.now(),
    elapsedMs: 0,
    steps: 1,
    stalledMs: 0,
    work: [],
    ...fields,
  })
}

test('a wait for the directory lasts while the opening moves, and a minute more', async () => {
  fakeIntervals()
  const directory = temporaryDirectory()
  using wait = new DirectoryWait(undefined)
  const results = []
  for (const steps of [1, 2, 3, 3, 3]) {
    writeFileSync(join(directory, 'opening.json'), fileWith({ steps }))
    vi.advanceTimersByTime(50_000)
    results.push(await wait.pause(directory))
  }
  expect(results).toEqual([true, true, true, true, false])
})

test('a wait for the name index is reported, and lasts while the build gets further', async () => {
  fakeIntervals()
  const directory = temporaryDirectory()
  const lines: string[] = []
  const opening = new OpeningReport(directory, (line) => void lines.push(line))
  const build = { kind: 'name-index', progress: 0 }
  const coordinator = {
    snapshot: { setup: 'daemons', servers: new Map([['1', {}]]) },
    core: { status: { nodeFigures: () => ({ indexBuilds: [build] }) } },
  }
  using wait = new IndexWait({ coordinator: coordinator as never, opening })
  const areOver = [0.1, 0.2, 0.3, 0.1].map((progress) => {
    build.progress = progress
    vi.advanceTimersByTime(240_000)
    return wait.deadline.signal.aborted
  })
  expect(areOver).toEqual([false, false, false, true])
  expect(lines).toHaveLength(32)
  expect(lines[8]).toMatch(/^Building the name index of store 1: 20 %, about .* left, until /)
  await until(async () => (await readOpening(directory)) !== undefined, 'the file is written')
  await opening.close()
  expect(readdirSync(directory)).toEqual([])
})

test('a file that is old or damaged is ignored', async () => {
  const directory = temporaryDirectory()
  const read = (content: string | Buffer) => {
    writeFileSync(join(directory, 'opening.json'), content)
    return readOpening(directory)
  }
  expect(await read(fileWith({}))).toBeDefined()
  expect(await read(fileWith({ atMs: Date.now() - 60_000 }))).toBeUndefined()
  const random = new SeededRandom(1)
  for (let round = 0; round < 100; round++) {
    const bytes = Buffer.from(fileWith({}))
    const at = random.between(0, bytes.length - 1)
    expect(await read(bytes.subarray(0, at))).toBeUndefined()
    bytes[at] = random.between(128, 255)
    expect(await read(bytes)).toBeUndefined()
  }
})

test.each([
  ['within the start period', { elapsedMs: 60_000 }, 1],
  ['after it, while the start moves', { elapsedMs: 600_000 }, 0],
  ['when the start stands still', { elapsedMs: 600_000, stalledMs: 300_000 }, 1],
  ['with the file of a killed process', { elapsedMs: 600_000, atMs: 0 }, 1],
])('the health check of a container that is not ready, %s', async (_, fields, exitCode) => {
  const directory = temporaryDirectory()
  await using server = createServer((_request, response) => response.writeHead(503).end()).listen(
    0,
    '127.0.0.1',
  )
  await once(server, 'listening')
  writeFileSync(join(directory, 'opening.json'), fileWith(fields))
  const check = spawn(process.execPath, [healthCheck, String((server.address() as AddressInfo).port)], {
    env: { BACKPACK_FILE: join(directory, 'cluster.json') },
    stdio: 'ignore',
  })
  expect(await once(check, 'exit')).toEqual([exitCode, null])
})
