// What a machine says after it was removed from its cluster. If that was forced, its disks may have the only copy of some photos.
import { FileTree, readCluster } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { manualPage, shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { dataFiles, readMember } from '../directory/data-directory.js'

export async function adviseRemovedMachine(directory: string): Promise<string> {
  const disks = await readFormerDisks(directory)
  return [
    'Disable this service, and keep its disks: they may have photos that the cluster lacks. To get those as files:',
    ...(disks.length === 0 ? ['DISK'] : disks).map(
      (disk) => `  backpack export ${shellWord(disk)} ./rescued`,
    ),
    `For multipart objects, and for the way back into the cluster, see "Rescuing the photos of a removed machine" in ${manualPage('machines/recovery.md')}.`,
  ].join('\n')
}

/** Empty if the machine's copy of the configuration is missing or damaged. */
async function readFormerDisks(directory: string): Promise<string[]> {
  const path = join(directory, dataFiles.savedModel)
  if (!existsSync(path)) return []
  try {
    const id = readMember(directory)?.machine.id
    await using tree = await FileTree.open({ path })
    const { servers } = await readCluster(tree)
    return [...servers.values()].flatMap(({ machine }) =>
      machine && machine.id === id ? resolve(directory, machine.directory) : [],
    )
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return []
  }
}
