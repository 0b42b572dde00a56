import { isAbsolute } from 'node:path'
import { findProgram } from '../cluster/workspace-programs.js'

/** The file of a command such as `backpack`, to be run with node. A path stays as it is. */
export function builtCommand(command: string): string {
  return isAbsolute(command) ? command : findProgram(command).path
}
