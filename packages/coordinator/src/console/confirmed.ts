import {
  confirmEdits,
  describeAccessChanges,
  type EditOptions,
  type EditReport,
} from '@backpack/cluster-model'
import { findOpenStores } from '@backpack/store-client'
import type { Report } from '@backpack/console'
import * as z from 'zod'
import { clientActor } from '../api/auth/client-actor.js'
import type { ConsoleCall } from './call.js'

/** The sentences of Report.questions that the user has agreed to. */
export const acceptedSchema = z.strictObject({ accepted: z.array(z.string()).default([]) })

/** Undefined if every question has been accepted. */
export function unanswered(asked: readonly string[], accepted: readonly string[]): Report | undefined {
  const questions = asked.filter((each) => !accepted.includes(each))
  return questions.length === 0 ? undefined : { done: [], warnings: [], questions }
}

/** The message and the fields of a log line. None may contain a secret. */
export interface ChangeEntry {
  readonly change: string
  readonly [field: string]: unknown
}

/**
 * Makes the edit in the name of the sender, and waits until the daemons use it, so that the console's next request sees it. Besides
 * the audit log, the server's log gets a line. It is a warning, because that is the default level of a server.
 */
export async function confirmed(
  call: ConsoleCall,
  edit: (options: EditOptions) => Promise<EditReport>,
  { change, ...fields }: ChangeEntry,
): Promise<Report> {
  const { tree, log } = call.core
  const actor = clientActor('console', call)
  const { done, warnings, access } = await edit({ actor, findOpenStores })
  log.warn({ ...fields, actor: actor.key, address: actor.address }, `${change} in the console`)
  return {
    done: [...done, ...describeAccessChanges(access)],
    warnings: [...warnings, ...(await confirmEdits(tree))],
  }
}
