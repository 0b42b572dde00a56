// yargs loses a lone `-`, and takes `-2h` for the options -2 and -h. It also reads arguments after `--` as options when it fills positionals. So these arguments get a mark
// before yargs sees them, and lose it afterwards. The mark is a character that no argument of a process can contain.

const mark = '\u0000'
const depthMax = 8

/** Returns the arguments for yargs. A lone `-`, negative durations and options after `--` are marked. */
export function markDashes(args: readonly string[]): string[] {
  const separator = args.indexOf('--')
  const before = separator === -1 ? args : args.slice(0, separator)
  const behind = separator === -1 ? [] : args.slice(separator + 1)
  return [
    ...before.map((each) => (/^-(?:\d.*[a-z])?$/i.test(each) ? mark + each : each)),
    ...behind.map((each) => (each.startsWith('-') ? mark + each : each)),
  ]
}

/** Removes the marks from what yargs parsed. */
export function unmarkDashes(argv: unknown, depth = 0): unknown {
  if (typeof argv === 'string') return argv.startsWith(mark) ? argv.slice(mark.length) : argv
  // No argument is nested so deeply, but the console passes on any JSON.
  if (depth > depthMax) return argv
  if (Array.isArray(argv)) return argv.map((value) => unmarkDashes(value, depth + 1))
  if (typeof argv !== 'object' || argv === null) return argv
  return Object.fromEntries(Object.entries(argv).map(([key, value]) => [key, unmarkDashes(value, depth + 1)]))
}
