import type { VNode } from 'preact'
import { Icon } from '../components/layout.js'
import { useLoad } from '../hooks.js'
import { settleMs } from './picture.js'
import { pause, postSearch } from '../server/requests.js'
import type { EarlierVersion } from '../server/responses.js'

/** The thumbnail of a deleted or overwritten version. It arrives in the response to a signed request, so it has no address. */
export function Preview({ bucket, version }: { bucket: string; version: EarlierVersion }): VNode | null {
  const { value: url, isLoading } = useLoad(async (signal) => {
    await pause(settleMs)
    const wanted = { name: version.name, version: version.version, replacedAtMs: version.replacedAtMs }
    return signal.aborted ? null : postSearch<string | null>('preview', bucket, wanted, signal)
  })
  if (url) return <img class="loaded" src={url} alt="" draggable={false} />
  return isLoading ? null : <Icon name="file" />
}
