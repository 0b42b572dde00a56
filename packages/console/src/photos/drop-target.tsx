// Uploads the files and folders that are dropped anywhere on the window.
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Icon } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { messageOf } from '../format.js'
import { type NewUpload, uploads, uploadsMax } from './uploads.js'

export function DropTarget({ bucket, folder }: { bucket: string; folder: string }): VNode | null {
  // Every element that the pointer crosses reports an enter and a leave.
  const [depth, setDepth] = useState(0)
  useEffect(() => {
    const types = ['dragenter', 'dragleave', 'drop'] as const
    function onDrag({ type, dataTransfer }: DragEvent): void {
      if (dataTransfer?.types.includes('Files') !== true) return
      setDepth((before) => (type === 'drop' ? 0 : Math.max(0, before + (type === 'dragenter' ? 1 : -1))))
      if (type !== 'drop') return
      // The items are valid only during the event.
      const dropped = [...dataTransfer.items].flatMap(
        (item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? [],
      )
      collectFiles(dropped, bucket, folder).then(
        (found) => uploads.add(found),
        (error: unknown) => notify(`Nothing was uploaded. ${messageOf(error)}`, { isError: true }),
      )
    }
    for (const type of types) addEventListener(type, onDrag)
    return () => types.forEach((type) => removeEventListener(type, onDrag))
  }, [])
  if (depth === 0) return null
  return (
    <div class="drop">
      <Icon name="upload" />
      Drop to upload to {bucket}/{folder}
    </div>
  )
}

/** Stops when it has more than can be uploaded. */
async function collectFiles(
  dropped: readonly (FileSystemEntry | File)[],
  bucket: string,
  folder: string,
): Promise<NewUpload[]> {
  const found: NewUpload[] = []
  async function visit(entry: FileSystemEntry | File, prefix: string): Promise<void> {
    if (found.length > uploadsMax) return
    const key = prefix + entry.name
    if (entry instanceof File) return void found.push({ bucket, key, file: entry })
    if (entry.isFile)
      return visit(
        await new Promise<File>((...settle) => (entry as FileSystemFileEntry).file(...settle)),
        prefix,
      )
    const reader = (entry as FileSystemDirectoryEntry).createReader()
    const read = () => new Promise<FileSystemEntry[]>((...settle) => reader.readEntries(...settle))
    for (let children = await read(); children.length > 0; children = await read())
      for (const child of children) await visit(child, `${key}/`)
  }
  for (const entry of dropped) await visit(entry, folder)
  return found
}
