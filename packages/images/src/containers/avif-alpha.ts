// Finds the cases in which libvips combines the colours and the transparency of an AVIF wrongly. Pure, and never throws.
import { box } from './avif-sequence.js'
import {
  associationsIn,
  boxesIn,
  findBox,
  primaryItems,
  propertyNumberIn,
  referencesOf,
} from './iso-boxes.js'

const transforms = new Set(['clap', 'irot', 'imir'])

export function isPremultiplied(file: Buffer): boolean {
  const meta = findBox(file, 'meta')
  return referencesOf(meta, 'prem').some(({ from }) => from === primaryItems(meta)[0])
}

/**
 * Up to version 1.3, libavif attached cropping, rotation and mirroring only to the colours. Browsers apply them to the transparency too,
 * and so does libheif in the copy that this returns. Undefined if the file needs no change.
 */
export function withTurnedAlpha(file: Buffer): Buffer | undefined {
  const meta = findBox(file, 'meta')
  const [primary] = primaryItems(meta)
  const [ipco, ipma] = [findBox(meta, 'iprp', 'ipco'), findBox(meta, 'iprp', 'ipma')]
  const properties = boxesIn(ipco)
  const transformsOf = (item: number | undefined) =>
    (
      associationsIn(ipma)
        .find(({ id }) => id === item)
        ?.entries() ?? []
    ).filter((entry) => transforms.has(properties[propertyNumberIn(entry) - 1]?.type ?? ''))
  const added = transformsOf(primary)
  const alphas = referencesOf(meta, 'auxl')
    .filter(({ to }) => to === primary)
    .slice(0, 4)
  const lacking = alphas.map(({ from }) => from).filter((item) => transformsOf(item).length === 0)
  if (added.length === 0 || lacking.length === 0) return undefined
  const items = [...associationsIn(ipma)].flatMap(({ id, idField, entries }) => {
    const all = [...entries(), ...(lacking.includes(id) ? added : [])]
    return [idField, Buffer.of(all.length), ...all]
  })
  const iprp = box('iprp', box('ipco', ipco), box('ipma', ipma.subarray(0, 8), Buffer.concat(items)))
  const children = boxesIn(meta).map(({ type, body }) => (type === 'iprp' ? iprp : box(type, body)))
  // Offsets point past the old box, so that keeps its place.
  const copy = Buffer.concat([file, box('meta', Buffer.alloc(4), ...children)])
  for (const { type, body, start } of boxesIn(file)) {
    if (type === 'meta') copy.write('free', start + 4, 'latin1')
    // A size of 0 reaches to the end of the file.
    if (file.readUInt32BE(start) === 0) copy.writeUInt32BE(body.length + 8, start)
  }
  return copy
}
