// What years of use leave in an origin. A seed picks some of these.
import { linkSync, mkdirSync, symlinkSync, truncateSync } from 'node:fs'
import type { OldDirectory } from './old-places.js'
import type { OldSite } from './old-site.js'

const awkward = { kind: 'awkward' } as const
const litter = { kind: 'litter', name: undefined, bytes: Buffer.from('litter'), isFixed: true } as const
const oddNames = [
  'a b',
  'a+b',
  '100%',
  '%41',
  'a&b=c?#',
  "it's",
  'Case',
  'case',
  'é',
  'e\u0301',
  '写真',
  '-x',
]

export const anywhere: Record<string, (site: OldSite) => Promise<unknown>> = {
  async 'odd names'(site) {
    for (const name of oddNames) await site.add(`names/${name}.jpg`)
  },
  async 'hidden images'(site) {
    for (const key of ['2019/.cover.jpg', '2020/.originals/no-extension', '2020/@eaDir/thumb.jpg'])
      await site.add(key, awkward)
  },
  async 'files that are no images'(site) {
    await site.add('files/notes.jpg', { kind: 'unfit', bytes: Buffer.from('some notes'), isFixed: true })
    await site.add('files/empty', { kind: 'unfit', bytes: Buffer.alloc(0), isFixed: true })
  },
  'a backslash': (site) => site.add('names/windows\\a.jpg', { kind: 'unfit' }),
}

export async function addObjectsBelowObjects(site: OldSite): Promise<void> {
  for (const user of [1, 2, 3]) {
    await site.add(`users/${user}`, { isFixed: true })
    await site.add(`users/${user}/thumb.jpg`, { kind: 'unlisted', isFixed: true })
  }
}

interface Surroundings {
  readonly place: OldDirectory
  readonly dataDirectory: string
}

export const inDirectory: Record<string, (site: OldSite, around: Surroundings) => unknown> = {
  async 'hidden files'(site, { place }) {
    for (const path of ['.htaccess', '.git/config']) await site.write({ ...litter, path })
    for (const key of ['2019/.DS_Store', '2019/._a.jpg', '2020/Thumbs.db']) await site.add(key, litter)
    mkdirSync(place.prepare('lost+found'))
  },
  async 'a linked folder'(site, { place }) {
    for (const name of ['a', 'b', 'deep/c']) await site.add(`linked/${name}.jpg`, awkward)
    await site.add('linked/.htaccess', litter)
    place.replaceByLink(site.pathOf('linked'))
  },
  async 'a linked file'(site, { place }) {
    place.replaceByLink((await site.add('2019/linked.jpg', awkward)).path)
  },
  async 'a hidden link to photos'(site, { place }) {
    await site.add('2020/.archive/a.jpg', awkward)
    place.replaceByLink(site.pathOf('2020/.archive'))
  },
  async 'several paths to one file'(site, { place }) {
    const file = await site.add('albums/first/a.jpg', { isFixed: true })
    symlinkSync('first', place.prepare(site.pathOf('albums/latest')))
    linkSync(place.prepare(file.path), place.prepare(site.pathOf('albums/hard.jpg')))
    for (const key of ['albums/latest/a.jpg', 'albums/hard.jpg'])
      site.record({ ...file, ...awkward, path: site.pathOf(key), name: site.prefix + key })
  },
  'a cycle': (site, { place }) => addDeadEnd(site, place, { path: site.pathOf('2019/up'), target: '..' }),
  'a dangling link that sorts first': (site, { place }) =>
    addDeadEnd(site, place, { path: '0-gone', target: 'nowhere' }),
  'a link to the data directory': (site, { place, dataDirectory }) =>
    addDeadEnd(site, place, { path: site.pathOf('server'), target: dataDirectory }),
  async 'Latin-1 names'(site) {
    for (const key of ['2019/caf\\xe9.jpg', 'trips/M\\xfcnchen/a.jpg', 'trips/M\\xfcnchen/b.jpg'])
      await site.add(key, awkward)
  },
  async 'one name in two encodings'(site) {
    await site.add('2020/Zoë.jpg', { isFixed: true })
    await site.add('2020/Zo\\xeb.jpg', { kind: 'unfit', name: undefined, isFixed: true })
  },
  'a name that is too long': (site) =>
    site.add(`${`${'long'.repeat(55)}/`.repeat(5)}a.jpg`, { kind: 'unfit', name: undefined, isFixed: true }),
  async 'a file that is too large'(site, { place }) {
    const { path } = await site.add('files/large.mov', { kind: 'unfit', name: undefined, isFixed: true })
    truncateSync(place.prepare(path), 10_000 * 1024 ** 3 + 1)
  },
}

function addDeadEnd(site: OldSite, place: OldDirectory, link: { path: string; target: string }): void {
  symlinkSync(link.target, place.prepare(link.path))
  site.record({ ...litter, kind: 'dead-end', path: link.path })
}
