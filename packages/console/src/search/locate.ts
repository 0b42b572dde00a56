// Finds the view for a key, a prefix or a URL. Every request is for one key or one page, so the size of the bucket does not matter.
import type { Route } from '../route.js'
import { headObject, listPage } from '../server/objects.js'
import { postSearch } from '../server/requests.js'
import type { TrashPage } from '../server/responses.js'
import { currentSession } from '../session.js'
import { type Place, placesOf } from './places.js'

/** What begins with the key of a place. */
interface Nearby {
  readonly route: Route
  readonly keys: readonly string[]
}

/**
 * An object comes before a folder, and that before any other prefix. Returns undefined if there is nothing. With `isExact`, only a whole
 * name counts.
 */
export async function locate(
  text: string,
  from: Route,
  { isExact, signal }: { isExact: boolean; signal: AbortSignal },
): Promise<Route | undefined> {
  const buckets = currentSession().buckets.flatMap(({ name, mayList }) => (mayList ? name : []))
  const places = placesOf(text, { ...from, buckets }).filter(({ key }) => key !== '' || !isExact)
  const trashes: Nearby[] = []
  for (const place of places) {
    signal.throwIfAborted()
    const { bucket, key } = place
    const isObject = key !== '' && !key.endsWith('/')
    if (isObject && (await exists(place, signal))) return { bucket, folder: folderOf(key), object: key }
    const trash = await trashAt(place, signal)
    if (isObject && trash.keys.includes(key)) return narrowed(trash.route, key)
    trashes.push(trash)
  }
  let byPrefix: Route | undefined
  for (const [at, { bucket, key }] of places.entries()) {
    signal.throwIfAborted()
    const { entries } = await listPage(bucket, key, undefined)
    const both = [{ route: { bucket }, keys: entries.map((entry) => entry.key) }, trashes[at] as Nearby]
    const folder = key.replace(/([^/])$/, '$1/')
    for (const { route, keys } of from.view === 'trash' ? both.toReversed() : both) {
      if (keys.some((each) => each.startsWith(folder))) return { ...route, folder }
      if (keys.length > 0 && !isExact) byPrefix ??= narrowed(route, key)
    }
    if (key === '') return { bucket }
  }
  return byPrefix
}

/** A browser would remove the segments `.` and `..` from the path, and so ask for another object. */
async function exists({ bucket, key }: Place, signal: AbortSignal): Promise<boolean> {
  return !/(^|\/)\.\.?(\/|$)/.test(key) && (await headObject(bucket, key, signal)) !== undefined
}

async function trashAt({ bucket, key }: Place, signal: AbortSignal): Promise<Nearby> {
  const maySee = currentSession().buckets.some(
    (each) => each.name === bucket && each.mayWrite && each.maySearch,
  )
  const page = maySee ? await postSearch<TrashPage>('trash', bucket, { prefix: key }, signal) : undefined
  return { route: { view: 'trash', bucket }, keys: page?.entries.map(({ name }) => name) ?? [] }
}

function narrowed(route: Route, key: string): Route {
  const folder = folderOf(key)
  return { ...route, folder, search: key.slice(folder.length) }
}

function folderOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1)
}
