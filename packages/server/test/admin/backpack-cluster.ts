import { runHosted } from '@backpack/test-cluster/command-host'
import type { CommandOptions, CommandResult } from '@backpack/test-cluster/run-command'

export interface RunOptions extends CommandOptions {
  /** Its standard input; empty by default. */
  readonly input?: string | Buffer
}

/** Runs the command to completion. */
export function backpackCluster(args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
  return runHosted('backpack-cluster', args, options)
}
