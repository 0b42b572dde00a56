import { ClusterError } from '@backpack/protocol'

/** `problem` begins with the name of the setting. A command, the console and a declaration each report it in their own way. */
export function invalidSetting(problem: string): ClusterError {
  return new ClusterError('INVALID_OPTIONS', problem, { problems: [problem] })
}
