import { confirmEdits, type EditReport } from '@backpack/cluster-model'
import type { Report } from '@backpack/console'
import type { ConsoleCall } from './call.js'

/** The message and the fields of a log line. None may contain a secret. */
export interface ChangeEntry {
  readonly change: string
  readonly [field: string]: unknown
}

/**
 * Logs the edit with its author, and waits until the daemons use it, as the commands do, so that the console's next request sees it.
 * The line is a warning because that is the default level of a server, whose owner must learn of a key that somebody else has created.
 */
export async function confirmed(
  { core: { tree, log }, signature, request }: ConsoleCall,
  edit: Promise<EditReport>,
  { change, ...fields }: ChangeEntry,
): Promise<Report> {
  const { done, warnings } = await edit
  log.warn(
    { ...fields, actor: signature?.claim.user ?? null, address: request.client },
    `${change} in the console`,
  )
  return { done, warnings: [...warnings, ...(await confirmEdits(tree))] }
}
