// Counts what this process holds. The size of the heap alone would hide a small leak, because compiled code makes it grow for a long time.
import { EventEmitter } from 'node:events'
import { readdirSync } from 'node:fs'
import { Session } from 'node:inspector'
import { setTimeout as delay } from 'node:timers/promises'
import { inspect, types } from 'node:util'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Smaller collections count only as objects. */
const entriesMin = 4
/** @type {WeakMap<object, string>} */
const collectionNames = new WeakMap()
let collections = 0
/** The caches that the last census has found. They are bounded, but take long to fill. @type {WeakRef<Map<unknown, unknown>>[]} */
let caches = []

/** Timers appear as `objects: Timeout`, and the listeners of signals as `objects: Listener`. */
export async function takeCensus() {
  for (const cache of caches) cache.deref()?.clear()
  caches = []
  setFlagsFromString('--expose-gc')
  runInNewContext('gc')()
  // Finalizers release further objects.
  await delay(20)
  const objects = liveObjects()
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('code'))
  const counts = new Map([
    ['descriptors', readdirSync('/proc/self/fd').length],
    ['bytes: heap', spaces.reduce((sum, space) => sum + space.space_used_size, 0)],
    ['bytes: buffers', process.memoryUsage().arrayBuffers],
  ])
  const add = (/** @type {string} */ name, count = 1) => counts.set(name, (counts.get(name) ?? 0) + count)
  /** @param {object} collection @param {number} size */
  const addEntries = (collection, size) => size >= entriesMin && add(nameOfCollection(collection), size)
  for (const object of objects) {
    if (types.isProxy(object)) continue
    const kind = kindOf(object)
    add(`objects: ${kind}`)
    if (Array.isArray(object))
      addEntries(object, object.length < entriesMin ? 0 : object.filter(isPresent).length)
    else if (types.isMap(object) && isPageCache(object)) caches.push(new WeakRef(object))
    else if (types.isMap(object) || types.isSet(object)) addEntries(object, object.size)
    else if (object instanceof EventEmitter && ownValue(object, '_events') !== undefined)
      for (const name of object.eventNames())
        add(`listeners: ${kind} ${String(name)}`, object.listenerCount(name))
    else if (ownValue(object, Symbol.toStringTag) === 'LRUCache')
      caches.push(new WeakRef(/** @type {Map<unknown, unknown>} */ (object)))
    // Node's own sets do not inherit from Object, so the query misses them.
    else if (kind === 'AbortSignal')
      for (const symbol of Object.getOwnPropertySymbols(object)) {
        const value = ownValue(object, symbol)
        if (types.isSet(value)) add(`entries: AbortSignal ${symbol.description}`, value.size)
      }
  }
  return [...counts]
}

/**
 * The pages that hot-reader.ts has read, up to recentPlacesMax. They do not expire here, because a backup runs with a clock that is ahead.
 * @param {Map<unknown, unknown>} map
 */
function isPageCache(map) {
  const [[key, value] = []] = map
  return typeof key === 'number' && types.isPromise(value) && /^Promise \{\s+true\b/.test(inspect(value))
}

/** The query collects the garbage first. A session with the own thread responds synchronously. @returns {object[]} */
function liveObjects() {
  const session = new Session()
  /** @param {string} method @param {object} parameters */
  const idFrom = (method, parameters) => {
    let id
    session.post(method, parameters, (_error, result) => (id = Object.values(result ?? {})[0]?.objectId))
    return id
  }
  session.connect()
  const prototypeObjectId = idFrom('Runtime.evaluate', { expression: 'Object.prototype' })
  const objectId = idFrom('Runtime.queryObjects', { prototypeObjectId })
  idFrom('Runtime.callFunctionOn', {
    objectId,
    functionDeclaration: 'function () { globalThis.live = this }',
  })
  session.disconnect()
  const objects = Reflect.get(globalThis, 'live')
  Reflect.deleteProperty(globalThis, 'live')
  return objects
}

/** The name of the class or the function, or the first fields of a plain object. @param {unknown} value @returns {string} */
function kindOf(value) {
  if (typeof value === 'function') return `function ${String(ownValue(value, 'name'))}`
  if (typeof value !== 'object' || value === null) return typeof value
  const name = Object.getPrototypeOf(value)?.constructor?.name
  return name === 'Object' ? `{${Object.keys(value).slice(0, 3).join()}}` : String(name)
}

/** It stays the same in later censuses. @param {object} collection */
function nameOfCollection(collection) {
  let name = collectionNames.get(collection)
  if (name === undefined) {
    const [first] = Array.isArray(collection)
      ? [collection.find(isPresent)]
      : /** @type {Iterable<unknown>} */ (collection)
    const parts = types.isMap(collection) && Array.isArray(first) ? first : [first]
    const example = parts.map((part) => (typeof part === 'string' ? `"${part.slice(0, 60)}"` : kindOf(part)))
    name = `entries: ${kindOf(collection)} of ${example.join(' => ')} #${++collections}`
    collectionNames.set(collection, name)
  }
  return name
}

/** Queues keep their empty slots for a while. @param {unknown} entry */
function isPresent(entry) {
  return entry !== undefined && entry !== null
}

/** Calls no getter. @param {object} object @param {PropertyKey} key @returns {unknown} */
function ownValue(object, key) {
  return Object.getOwnPropertyDescriptor(object, key)?.value
}
