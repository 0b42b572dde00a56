// The objects and bytes of each subfolder, as `backpack du` prints them.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog, openDialog } from '../components/dialog.js'
import { Button, Failure } from '../components/layout.js'
import { Table } from '../components/table.js'
import { countOf, formatBytes, formatName, formatNumber } from '../format.js'
import { useLoad } from '../hooks.js'
import { listPage } from '../server/objects.js'
import { type ListedSizes, sumFolders } from './folder-usage.js'

const rowsMax = 200

export function showFolderSizes(bucket: string, folder: string): void {
  openDialog((close) => (
    <Dialog title="Sizes" onClose={close} tools={<Button label="Close" onClick={close} />}>
      <FolderSizes bucket={bucket} folder={folder} />
    </Dialog>
  ))
}

function FolderSizes({ bucket, folder }: { bucket: string; folder: string }): VNode {
  const [counted, setCounted] = useState(0)
  async function* listSizes(signal: AbortSignal): AsyncGenerator<ListedSizes, void, undefined> {
    let token: string | undefined
    do {
      signal.throwIfAborted()
      const { entries, next } = await listPage(bucket, folder, token, { isDeep: true })
      yield entries.map(({ key, object }) => ({ key, sizeBytes: object?.sizeBytes ?? 0 }))
      token = next
    } while (token !== undefined)
  }
  const { value, error, reload } = useLoad((signal) => sumFolders(folder, listSizes(signal), setCounted))
  if (error !== undefined) return <Failure message={error} onRetry={reload} />
  if (value === undefined) return <p role="status">Counting: {countOf(counted, 'object')} so far</p>
  const rows = value.folders.slice(0, rowsMax).map(({ prefix, objects, sizeBytes }) => ({
    Folder: formatName(prefix.slice(folder.length)),
    Objects: formatNumber(objects),
    Size: formatBytes(sizeBytes),
  }))
  return (
    <>
      <p role="status">
        {countOf(value.objects, 'object')}, {formatBytes(value.sizeBytes)}, without the trash.
        {value.folders.length > rowsMax &&
          ` These are the ${rowsMax} largest of ${formatNumber(value.folders.length)} folders.`}
      </p>
      <Table label="Subfolders" rows={rows} />
    </>
  )
}
