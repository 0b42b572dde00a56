import type { VNode } from 'preact'
import { Icon } from '../components/layout.js'
import { formatBytes, formatName } from '../format.js'
import { useLoad } from '../hooks.js'
import { hrefOf, type Route } from '../route.js'
import { type Headers, headObject, isFolderMarker } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { pathOf } from '../server/signing.js'
import { Picture } from './picture.js'

const thumbnailWidth = 400
/** A tile that only passes by sends no request. */
const settleMs = 100

export function Tile({ entry, route }: { entry: Entry; route: Route }): VNode {
  const { key, object } = entry
  const { bucket = '', folder = '' } = route
  const name = isFolderMarker(entry)
    ? '(folder marker)'
    : formatName(key.slice(folder.length, object ? undefined : -1))
  const href = hrefOf(object ? { ...route, object: key } : { bucket, folder: key })
  return (
    <a class="tile" href={href} title={name} draggable={false}>
      <span class={object ? 'frame' : 'frame folder'}>
        {object ? <Thumbnail key={object.etag} bucket={bucket} objectKey={key} /> : <Icon name="folder" />}
      </span>
      <span class="name">{name}</span> <small>{object ? formatBytes(object.sizeBytes) : 'Folder'}</small>
    </a>
  )
}

/** A listing has neither content types nor placeholders, so the headers come first. */
function Thumbnail({ bucket, objectKey }: { bucket: string; objectKey: string }): VNode | null {
  async function load(signal: AbortSignal): Promise<Headers | undefined> {
    await new Promise((resolve) => setTimeout(resolve, settleMs))
    return signal.aborted ? undefined : headObject(bucket, objectKey, signal)
  }
  const { value: headers, isLoading } = useLoad(load)
  if (headers === undefined) return isLoading ? null : <Icon name="file" />
  return <Picture path={pathOf(bucket, objectKey)} headers={headers} width={thumbnailWidth} alt="" />
}
