// A disk can begin to hang between any two calls. So what a daemon does while it serves must never write on the main thread.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { contentOf, writeTreeFile } from '../src/edit/saved-model.js'
import { LocalQueue } from '../src/queue/local/local-queue.js'
import { FileTree } from '../src/tree/file/file-tree.js'

const writingCall =
  /^[fl]?(?:append|ch|copy|cp|datasync|link|mk|rename|rm|sync|truncate|unlink|utimes|write)\w*Sync$/

const works: Record<string, (directory: string) => Promise<void>> = {
  'saving a copy of the configuration': (directory) =>
    writeTreeFile(join(directory, 'saved.json'), contentOf({})),

  async 'changing a tree'(directory) {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    await tree.create('/lock', Buffer.alloc(0), { ephemeral: true })
  },

  async 'opening and closing a queue'(directory) {
    await using queue = await LocalQueue.open({ directory })
    await (await queue.openEvents()).close()
  },
}

test.each(Object.entries(works))('%s writes nothing on the main thread', async (_, work) => {
  const directory = temporaryDirectory()
  // The files of a dead process must be removed.
  for (const prefix of ['saved.json.writer', 'cluster.json.writer', 'writer', 'lock'])
    fs.writeFileSync(join(directory, `${prefix}-${2 ** 22 + 1}-00000000`), '')
  const names = Object.keys(fs).filter(
    (name) => writingCall.test(name) && Reflect.get(fs, name) !== undefined,
  )
  const spies = names.map((name) => vi.spyOn(fs, name as 'rmSync'))
  const open = vi.spyOn(fs, 'openSync')
  syncBuiltinESMExports()
  onTestFinished(() => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  })

  await work(directory)

  expect(names.filter((_name, at) => spies[at]!.mock.calls.length > 0)).toEqual([])
  const creates = (flags: fs.OpenMode) =>
    typeof flags === 'number' ? (flags & fs.constants.O_CREAT) !== 0 : flags !== 'r'
  expect(open.mock.calls.filter(([, flags]) => creates(flags))).toEqual([])
})
