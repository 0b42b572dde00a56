// What `backpack takeover` and `backpack migrate` tell the operator.
import { CliError } from '@backpack/command-line'
import { statSync } from 'node:fs'

export function refuse(problem: string, advice: string): never {
  throw new CliError(`${problem}. Nothing was changed.`, { advice })
}

/** Private files that root writes could not be read by the service afterwards. */
export function requireOwner(directory: string): void {
  const { uid } = statSync(directory)
  if (process.getuid?.() === 0 && uid !== 0)
    refuse(
      `${directory} belongs to a user other than root`,
      `Run the command as that user: sudo -u '#${uid}' …`,
    )
}
