// The arguments of `npm run bench:store -- …`.
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'

export const usage = `Usage: npm run bench:store -- [options]
  --only ROWS       some rows only, such as hot,cold,put (all: {rows})
  --blobs N         blobs per system, 20 KB each (200000)
  --names N         in the store whose names are listed (20000000)
  --runs N          rounds; a figure is the median over them (5)
  --seconds N       length of one run (8)
  --directory DIR   work here and keep the data for the next time (a temporary directory, removed at the end)
  --earlier DIR     compare the rows earlier and open with the store in this checkout, which must be built
  --profile         print where the CPU time of each run went; needs perf, and slows the runs
  --json            print JSON with every run instead of the table`

const defaults = { blobs: '200000', names: '20000000', runs: '5', seconds: '8' }

/** Throws TypeError with a message for the user. */
export function parseOptions(args, rowKeys) {
  const { values } = parseArgs({
    args,
    strict: true,
    options: {
      only: { type: 'string', default: rowKeys.join(',') },
      blobs: { type: 'string', default: defaults.blobs },
      names: { type: 'string', default: defaults.names },
      runs: { type: 'string', default: defaults.runs },
      seconds: { type: 'string', default: defaults.seconds },
      directory: { type: 'string' },
      earlier: { type: 'string' },
      profile: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  return {
    only: chosenRows(values.only, rowKeys),
    blobs: wholeNumber(values, 'blobs', { min: 2_000, max: 9_999_999 }),
    names: wholeNumber(values, 'names', { min: 10_000, max: 99_999_999 }),
    runs: wholeNumber(values, 'runs', { min: 1, max: 40 }),
    seconds: wholeNumber(values, 'seconds', { min: 1, max: 60 }),
    directory: values.directory,
    earlier: values.earlier === undefined ? undefined : resolve(values.earlier),
    profile: values.profile,
    json: values.json,
    help: values.help,
  }
}

/** The keys in the value of --only. Throws TypeError. */
export function chosenRows(text, rowKeys) {
  const only = text.split(',').map((key) => key.trim())
  const unknown = only.filter((key) => !rowKeys.includes(key))
  if (unknown.length > 0)
    throw new TypeError(`--only: no row ${unknown.join(', ')}; rows are ${rowKeys.join(', ')}`)
  return only
}

/** Throws TypeError. */
export function wholeNumber(values, name, { min, max }) {
  const number = Number(values[name])
  if (!Number.isInteger(number) || number < min || number > max)
    throw new TypeError(`--${name}: a whole number from ${min} to ${max} is needed, not ${values[name]}`)
  return number
}
