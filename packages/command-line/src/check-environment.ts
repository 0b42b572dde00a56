// systemd and Docker treat a comment after a value in an environment file as part of the value. A daemon would then wait for a
// cluster at the root `/backpack # live`, or report the words of the comment as unknown arguments.
import { exitCodes } from './cli-error.js'
import { printNote } from './output.js'

/** Secrets may contain anything. */
const secretName = /_(?:SECRET|PASSWORD|TOKEN|KEY)$/

/** Returns false, after printing the cause and setting the exit code, if a BACKPACK_* variable contains a comment. */
export function checkEnvironment(): boolean {
  const refused = Object.entries(process.env).filter(
    ([name, value = '']) => name.startsWith('BACKPACK_') && !secretName.test(name) && hasComment(name, value),
  )
  if (refused.length === 0) return true
  for (const [name] of refused) printNote(`${name}: contains a comment (#)`)
  printNote(
    'In an environment file, a comment after a value becomes part of it. Move it to a line of its own.',
  )
  process.exitCode = exitCodes.usage
  return false
}

function hasComment(name: string, value: string): boolean {
  if (/\s#/.test(value)) return true
  // systemd turns `"value" # comment` into `value# comment`. A path such as `C# photos` looks the same, and among options it is quoted.
  const mayBePath = name.endsWith('_FILE') || /["']/.test(value.split('#', 1)[0] ?? '')
  return !mayBePath && /#\s/.test(value)
}
