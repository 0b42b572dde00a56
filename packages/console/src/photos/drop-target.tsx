// Uploads the files and folders that are dropped anywhere on the window.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Icon } from '../components/layout.js'
import { useEvent } from '../hooks.js'
import { isSystemName, type NewUpload, unreadableText, uploads, uploadsMax } from './uploads.js'

type Dropped = FileSystemEntry | File

const notUtf8Text = 'A name in this folder is not UTF-8. Rename that file or folder, and drop it again.'

export function DropTarget({ bucket, folder }: { bucket: string; folder: string }): VNode | null {
  // Every element that the pointer crosses reports an enter and a leave.
  const [depth, setDepth] = useState(0)
  const hasFiles = ({ dataTransfer }: DragEvent) => dataTransfer?.types.includes('Files') === true
  useEvent<DragEvent>(window, 'dragenter', (event) => hasFiles(event) && setDepth((before) => before + 1))
  useEvent(window, 'dragleave', () => setDepth((before) => Math.max(0, before - 1)))
  useEvent<DragEvent>(window, 'drop', (event) => {
    setDepth(0)
    if (!hasFiles(event)) return
    // The items are valid only during the event.
    const items = [...(event.dataTransfer?.items ?? [])]
    const dropped = items.flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? [])
    void collectFiles(dropped, bucket, folder).then(({ found, skipped }) => uploads.add(found, skipped))
  })
  if (depth === 0) return null
  return (
    <div class="drop">
      <Icon name="upload" />
      Drop to upload to {bucket}/{folder}
    </div>
  )
}

/** Stops when it has more than can be uploaded. An entry that cannot be read has an error instead of a file. */
async function collectFiles(
  dropped: Dropped[],
  bucket: string,
  folder: string,
): Promise<{ found: NewUpload[]; skipped: number }> {
  const found: NewUpload[] = []
  let skipped = 0
  async function visit(entry: Dropped, prefix: string): Promise<void> {
    if (found.length > uploadsMax) return
    if (isSystemName(entry.name)) return void skipped++
    const key = prefix + entry.name
    // Chromium has no name for an entry whose name is not UTF-8. Reading such a folder would list its parent again.
    if (entry.name === '') found.push({ bucket, key: `${prefix}…`, error: notUtf8Text })
    else await collect(entry, key).catch(() => found.push({ bucket, key, error: unreadableText }))
  }
  async function collect(entry: Dropped, key: string): Promise<void> {
    if (entry instanceof File) return void found.push({ bucket, key, file: entry })
    const file = () => new Promise<File>((...settle) => (entry as FileSystemFileEntry).file(...settle))
    if (entry.isFile) return collect(await file(), key)
    const reader = (entry as FileSystemDirectoryEntry).createReader()
    const read = () => new Promise<FileSystemEntry[]>((...settle) => reader.readEntries(...settle))
    for (let children = await read(); children.length > 0; children = await read())
      for (const child of children) await visit(child, `${key}/`)
  }
  for (const entry of dropped) await visit(entry, folder)
  return { found, skipped }
}
