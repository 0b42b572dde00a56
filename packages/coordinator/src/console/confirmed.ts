import { confirmEdits, type EditReport } from '@backpack/cluster-model'
import type { Report } from '@backpack/console'
import type { Core } from '../core/index.js'

/** Waits until the daemons use the edit, as the commands do, so that the console's next request sees it. */
export async function confirmed({ tree }: Core, edit: Promise<EditReport>): Promise<Report> {
  const { done, warnings } = await edit
  return { done, warnings: [...warnings, ...(await confirmEdits(tree))] }
}
