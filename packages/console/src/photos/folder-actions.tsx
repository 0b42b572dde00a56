// The buttons that add to a folder or bring something back.
import type { VNode } from 'preact'
import { useRef } from 'preact/hooks'
import { ask } from '../components/dialog.js'
import { Field, folderOf } from '../components/form.js'
import { Button, Link } from '../components/layout.js'
import { navigate } from '../route.js'
import { isSystemName, uploads } from './uploads.js'

export function FolderActions({ bucket, folder }: { bucket: string; folder: string }): VNode {
  const [filePicker, folderPicker] = [useRef<HTMLInputElement>(null), useRef<HTMLInputElement>(null)]
  function upload({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    const all = [...(input.files ?? [])].map((file) => ({ file, path: file.webkitRelativePath || file.name }))
    const wanted = all.filter(({ path }) => !path.split('/').some(isSystemName))
    uploads.add(
      wanted.map(({ file, path }) => ({ bucket, key: folder + path, file })),
      all.length - wanted.length,
    )
    input.value = ''
  }
  function askForFolder(): void {
    const onSubmit = async (form: FormData) =>
      navigate({ bucket, folder: folder + folderOf(form.get('name') as string) })
    const hint = 'A folder exists as long as it has an object.'
    ask('New folder', { action: 'Open', onSubmit }, <Field label="Name" name="name" hint={hint} required />)
  }
  return (
    <div class="row">
      <Link to={{ view: 'trash', bucket, folder }} label="Trash" kind="button" />
      <Button label="New folder" onClick={askForFolder} />
      <Button label="Upload folder" onClick={() => folderPicker.current?.click()} />
      <Button kind="primary" icon="upload" label="Upload" onClick={() => filePicker.current?.click()} />
      <input ref={filePicker} type="file" multiple hidden onChange={upload} />
      <input ref={folderPicker} type="file" {...{ webkitdirectory: true }} hidden onChange={upload} />
    </div>
  )
}
