// What a stranger tries, and whether a description or a printed sentence allows it. Pure, and independent of the product's own matching.
import type { PublicRight } from '@backpack/cluster-model'

export interface Probe {
  /** `variant` is satisfied with or without a watermark. */
  readonly kind: 'original' | 'variant' | 'unmarked variant' | 'listing' | 'write'
  /** Of an object, or the prefix of a listing. */
  readonly name: string
  readonly width?: number
}

export type Selector = (probe: Probe) => boolean

export const folders = ['shop/', 'customers/']
export const names = ['shop/a.png', 'shop/new/b.png', 'shop.png', 'customers/c.png']
/** Stands for a file of the origin. A read copies the file, so each look at a running move takes a new one. */
export const movedName = 'shop/moved'
export const widths = [8, 16]

export const probes: readonly Probe[] = [
  ...[...names, movedName].flatMap((name): Probe[] => [
    { kind: 'original', name },
    ...widths.flatMap((width): Probe[] => [
      { kind: 'variant', name, width },
      { kind: 'unmarked variant', name, width },
    ]),
  ]),
  ...['', ...folders].map((name): Probe => ({ kind: 'listing', name })),
  { kind: 'write', name: 'nothing' },
]

export const everything: Selector = () => true
export const isOfObject: Selector = ({ kind }) => kind !== 'listing' && kind !== 'write'

export function objectsBelow(prefix: string): Selector {
  return (probe) => isOfObject(probe) && probe.name.startsWith(prefix)
}

export function showProbe({ kind, name, width }: Probe): string {
  return `${kind} of "${name}${width === undefined ? '' : `?w=${width}`}"`
}

/** Whether such a right depends on the ACL of each object. */
export function dependsOnAcl({ kind }: PublicRight): boolean {
  return kind === 'acl' || kind === 'kept' || kind === 'origin'
}

/** Takes every object's ACL to be public. */
export function covers(rights: readonly PublicRight[], probe: Probe): boolean {
  const { name, width = 0 } = probe
  return rights.some(({ kind, patterns, allowed, mark }) => {
    if (!patterns.some((each) => (each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each)))
      return false
    if (kind === 'write') return true
    if (kind === 'list') return probe.kind === 'listing'
    if (kind === 'origin') return name === movedName
    if (kind !== 'variants') return kind !== 'location' && isOfObject(probe)
    return allowed!.widths.includes(width) && (probe.kind === 'variant' || mark === undefined)
  })
}

const phrases: readonly [PublicRight['kind'], RegExp][] = [
  ['write', /^read, list and write/],
  ['acl', /with the ACL public-read/],
  ['kept', /from before ACLs/],
  ['origin', /the origin/],
  ['variants', /^get variants/],
  ['location', /^get the region/],
  ['list', /^list /],
  ['read', /^read /],
]

/** Reads the output as the owner does. The first group of `sentence` is the text after "anybody may". */
export function rightsIn(output: string, sentence: RegExp): PublicRight[] {
  return [...output.matchAll(sentence)]
    .flatMap(([, text]) => text!.split(/ and (?=read|list|get)/))
    .map((text) => {
      const [kind] = phrases.find(([, phrase]) => phrase.test(text)) ?? []
      if (kind === undefined) throw new Error(`The test does not know this right: ${text}`)
      const quoted = [...text.matchAll(/"([^"]*)"/g)].map(([, pattern]) => pattern!)
      return {
        kind,
        text,
        patterns: quoted.length > 0 ? quoted : ['*'],
        allowed: { widths: (text.match(/\d+/g) ?? []).map(Number), variants: [], qualities: [], ratios: [] },
        mark: /with the watermark (\w+)/.exec(text)?.[1],
      }
    })
}
