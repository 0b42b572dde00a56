// What happens to a site while it moves: the application uses the bucket, and a forgotten job still writes to the origin.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import type { TestServer } from '@backpack/test-cluster/test-server'
import { until } from '@backpack/test-cluster/until'
import { expect } from 'vitest'
import type { Content, OldFile, OldSite } from './old-site.js'

/** The times of files lag behind the clock by a tick of the kernel, so closer writes have no order. */
const tickMs = 25

export const inOrigin = ['add', 'replace', 'replace with the same size', 'remove'] as const
export const inBucket = ['read', 'read', 'upload', 'delete'] as const
type Change = (typeof inOrigin | typeof inBucket)[number]

export interface Move {
  readonly site: OldSite
  readonly server: TestServer
  readonly random: SeededRandom
  /** The paths that have changed since the dry run, on either side. */
  readonly touched: Set<string>
}

export async function change(move: Move, kind: Change): Promise<void> {
  const { site, server, random, touched } = move
  const all = [...site.files.values()].filter(({ name, isFixed }) => name !== undefined && !isFixed)
  // Most mistakes need two changes of one name, or an unusual file.
  const preferred = random.pick([
    all,
    all.filter(({ path }) => touched.has(path)),
    all.filter((each) => each.kind !== 'plain'),
  ])
  let file = random.pick(preferred.length > 0 ? preferred : all)
  const write = async (content: Content) => {
    await server.write(file.name!, content)
    site.supersede(file.name!, content)
  }
  if (kind === 'read') return read(move, file)
  if (kind === 'upload') await write(site.newPhoto(random.chance(0.5) ? file.bytes.length : undefined))
  else if (kind === 'delete') await write(undefined)
  else if (kind === 'remove') await site.remove(file)
  else if (kind === 'add') {
    const key = `${random.pick(['1999', '2020', 'zoom'])}/late-${random.between(0, 1e6)}.jpg`
    file = await site.add(key, { kind: 'awkward' })
  } else await site.write({ ...file, bytes: site.newPhoto(file.bytes.length + (kind === 'replace' ? 1 : 0)) })
  touched.add(file.path)
  server.transcript.push(`# ${kind}: ${file.path}`)
  const nextMs = Date.now() + tickMs
  await until(() => Date.now() > nextMs, 'the clock has advanced')
}

export async function read({ site, server }: Move, file: OldFile): Promise<void> {
  server.transcript.push(`# read: ${file.path}`)
  expect.soft(site.judge(file.name!, await server.read(file.name!), 'meanwhile')).toEqual([])
  site.noteRequest(file)
}
