// What a text in the search field may stand for. A URL does not tell whether its host or its path names the bucket, so there are
// several readings. Pure.

export interface Place {
  readonly bucket: string
  /** A key, or the start of keys. */
  readonly key: string
  /** How many leading segments of a URL's path were left out without being the bucket's name. */
  readonly dropped?: number
}

export interface Surroundings {
  /** The buckets that the user may list. */
  readonly buckets: readonly string[]
  /** Undefined on the list of buckets. */
  readonly bucket?: string | undefined
  readonly folder?: string | undefined
  /** The host of the console, where a path begins with its bucket. */
  readonly host?: string
}

/** A site may put so many segments of its own before the key. */
const droppedMax = 12
const keyBytesMax = 1_024

/** The likeliest first. */
export function placesOf(
  text: string,
  { buckets, bucket, folder = '', host: ownHost }: Surroundings,
): Place[] {
  const inEach = (names: readonly string[], key: string) => names.map((name) => ({ bucket: name, key }))
  const here = bucket === undefined ? buckets : [bucket]
  // A proxy or an image CDN may put segments of its own before the bucket.
  const byPath = (path: string, depthMax: number) =>
    path
      .split('/')
      .flatMap((name, at, all) =>
        at < depthMax && buckets.includes(name) ? { bucket: name, key: all.slice(at + 1).join('/') } : [],
      )
  function byUrl(host: string, path: string): Place[] {
    const spellings = spellingsOf(path)
    const direct = host === ownHost ? spellings.flatMap((key) => byPath(key, 1)) : []
    if (direct.length > 0) return direct
    const hosted = buckets.filter((name) => `${host.toLowerCase()}.`.startsWith(`${name}.`))
    const named = spellings.flatMap((key) => [
      ...inEach(hosted, key),
      ...byPath(key, Number.POSITIVE_INFINITY),
    ])
    const tails = Array.from({ length: droppedMax + 1 }, (_, dropped) =>
      spellings
        .map((key) => key.split('/').slice(dropped).join('/'))
        .flatMap((key) => (key === '' ? [] : inEach([...here, ...buckets], key)))
        .map((place) => ({ ...place, dropped })),
    )
    return [...named, ...tails.flat()]
  }
  const byKey = (key: string) => [
    ...(bucket === undefined ? byPath(key, 1) : []),
    ...inEach(here, folder + key),
    ...inEach(here, key),
    ...byPath(key, 1),
  ]

  const bare = text.trim().replace(/^["'<](.*)["'>]$/s, '$1')
  // next/image has the address of the photo in its query.
  const address = decoded(/\/_next\/image\?(?:.*&)?url=([^&]+)/.exec(bare)?.[1]) ?? bare
  const [start = '', scheme, host = ''] = /^((?:https?:|s3:)?\/\/)?([^/?#]*)\/?/i.exec(address) ?? []
  const rest = address.slice(start.length)
  const path = rest.replace(/[?#].*/s, '')
  const found =
    scheme?.toLowerCase() === 's3://'
      ? inEach(buckets.includes(host) ? [host] : [], rest)
      : scheme !== undefined
        ? byUrl(host, path)
        : [
            ...[text, bare, ...spellingsOf(bare.replace(/\?.*/s, ''))].flatMap(byKey),
            ...(/^$|[.:]/.test(host) && path !== '' ? byUrl(host, path) : []),
          ]
  const isKey = ({ key }: Place) =>
    !/\p{Cs}/u.test(key) && new TextEncoder().encode(key).length <= keyBytesMax
  const readings = Map.groupBy(found, (place) => `${place.bucket}/${place.key}`)
  return [...readings.values()].map(([first]) => first as Place).filter(isKey)
}

/** Events and some tools write a space as `+`. macOS writes accents as separate characters. */
function spellingsOf(path: string): string[] {
  const key = decoded(path) ?? path
  return [key, decoded(path.replaceAll('+', ' ')) ?? key, key.normalize('NFC'), key.normalize('NFD'), path]
}

function decoded(text: string | undefined): string | undefined {
  try {
    return text && decodeURIComponent(text)
  } catch {
    return undefined
  }
}
