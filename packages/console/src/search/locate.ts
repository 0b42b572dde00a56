// Finds the views for a key, a prefix or a URL. Every request is for one key or one page, so the size of the bucket does not matter.
import { formatNames } from '../format.js'
import type { Route } from '../route.js'
import { headObject, listPage } from '../server/objects.js'
import { postSearch } from '../server/requests.js'
import type { TrashPage } from '../server/responses.js'
import { currentSession } from '../session.js'
import { type Place, placesOf } from './places.js'

export interface Match {
  readonly route: Route
  /** It is offered, but not opened: another photo may have the same file name. */
  readonly isGuess: boolean
}

export interface Located {
  /** At most one for each bucket, and that of the open bucket first. */
  readonly matches: readonly Match[]
  /** Sentences that say where the search has not looked. */
  readonly gaps: readonly string[]
}

/** Each place costs up to three requests. */
const placesMax = 1_000
/** The server runs four searches of the trash at a time. */
const bucketsAtOnce = 3

/**
 * An object comes before a folder, and that before any other prefix. A key is looked for in the other buckets only if the open one
 * has no match. With `isExact`, only a whole name counts.
 */
export async function locate(
  text: string,
  from: Route,
  { isExact, signal }: { isExact: boolean; signal: AbortSignal },
): Promise<Located> {
  const readable = currentSession().buckets.filter(({ mayList }) => mayList)
  const where = { buckets: readable.map(({ name }) => name), host: location.host }
  const idOf = ({ bucket, key }: Place) => `${bucket}/${key}`
  const near = placesOf(text, { ...from, ...where })
  const nearIds = new Set(near.map(idOf))
  const far = placesOf(text, where).filter((place) => !nearIds.has(idOf(place)))
  const [failed, withoutTrash] = [new Set<string>(), new Set<string>()]
  const trashes = new Map<Place, string[]>()

  async function findObject(place: Place): Promise<Route | undefined> {
    const { bucket, key } = place
    const isObject = key !== '' && !key.endsWith('/')
    if (isObject && (await exists(place, signal))) return { bucket, folder: folderOf(key), object: key }
    if (!readable.some(({ name, mayWrite, maySearch }) => name === bucket && mayWrite && maySearch))
      return void withoutTrash.add(bucket)
    const { entries } = await postSearch<TrashPage>('trash', bucket, { prefix: key }, signal)
    trashes.set(
      place,
      entries.map(({ name }) => name),
    )
    return isObject && trashes.get(place)?.includes(key)
      ? narrowed({ view: 'trash', bucket }, key)
      : undefined
  }

  async function findFolder(place: Place): Promise<Route | undefined> {
    const { bucket, key, dropped = 0 } = place
    const { entries } = await listPage(bucket, key, undefined)
    const both: [Route, string[]][] = [
      [{ bucket }, entries.map((entry) => entry.key)],
      [{ view: 'trash', bucket }, trashes.get(place) ?? []],
    ]
    if (from.view === 'trash') both.reverse()
    const folder = key.replace(/([^/])$/, '$1/')
    const [whole] = both.find(([, keys]) => keys.some((each) => each.startsWith(folder))) ?? []
    if (whole !== undefined || key === '') return { bucket, ...whole, folder }
    const [begun] = both.find(([, keys]) => keys.length > 0) ?? []
    return isExact || dropped > 0 ? undefined : begun && narrowed(begun, key)
  }

  /** For each bucket, the first of its places that has a route. */
  async function search(places: readonly Place[], find: typeof findObject): Promise<Match[]> {
    const waiting = [...Map.groupBy(places, ({ bucket }) => bucket)]
    const found: (Match & { rank: number })[] = []
    async function work(): Promise<void> {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift())
        for (const place of next[1]) {
          signal.throwIfAborted()
          const route = await find(place).catch(() => void failed.add(place.bucket))
          if (failed.has(place.bucket)) break
          if (route === undefined) continue
          const isGuess = (place.dropped ?? 0) > 1 && !/\/./.test(place.key)
          found.push({ route, isGuess, rank: place.bucket === from.bucket ? -1 : places.indexOf(place) })
          break
        }
    }
    await Promise.all(Array.from({ length: bucketsAtOnce }, work))
    return found.sort((one, other) => one.rank - other.rank)
  }

  const matches: Match[] = []
  for (const [all, find] of [
    [near, findObject],
    [near, findFolder],
    [far, findObject],
    [far, findFolder],
  ] as const) {
    if (matches.some(({ isGuess }) => !isGuess)) break
    const places = all.filter(({ key }) => key !== '' || !isExact).slice(0, placesMax)
    const found = await search(places, find)
    // A name that is meant to narrow the folder must not leave the bucket.
    matches.push(...found.map((match) => (isExact && all === far ? { ...match, isGuess: true } : match)))
  }
  const certain = matches.filter(({ isGuess }) => !isGuess)
  const gaps = [
    failed.size > 0 && `It failed in ${formatNames([...failed])}.`,
    Math.max(near.length, far.length) > placesMax &&
      'There are too many places to try. Enter the bucket and the key.',
    withoutTrash.size > 0 && `Your key cannot search the trash of ${formatNames([...withoutTrash])}.`,
  ]
  return { matches: certain.length > 0 ? certain : matches, gaps: gaps.filter((gap) => gap !== false) }
}

/** A browser would remove the segments `.` and `..` from the path, and so ask for another object. */
async function exists({ bucket, key }: Place, signal: AbortSignal): Promise<boolean> {
  return !/(^|\/)\.\.?(\/|$)/.test(key) && (await headObject(bucket, key, signal)) !== undefined
}

function narrowed(route: Route, key: string): Route {
  const folder = folderOf(key)
  return { ...route, folder, search: key.slice(folder.length) }
}

function folderOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1)
}
