import { findProgram } from '../cluster/workspace-programs.js'

/** The file of a command such as `backpack`, to be run with node. */
export function builtCommand(command: string): string {
  return findProgram(command).path
}
