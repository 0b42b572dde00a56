// The arguments of `npm run bench:cluster -- …` and `npm run bench:gateway -- …`.
import { parseArgs } from 'node:util'
import { wholeNumber } from '../store/options.mjs'

const numbers = {
  blobs: { default: '20000', min: 1_000, max: 900_000 },
  runs: { default: '5', min: 1, max: 40 },
  seconds: { default: '8', min: 1, max: 60 },
  connections: { default: '32', min: 1, max: 512 },
}

/**
 * @typedef {object} OwnOptions the options that only one benchmark has
 * @property {string} usage lines for the help
 * @property {object} options as parseArgs() takes them
 * @property {(values: object) => object} parse throws TypeError
 */

/** @param {{ name: string, own?: OwnOptions }} bench */
export function usageOf({ name, own }) {
  return `Usage: npm run ${name} -- [options]${own?.usage ?? ''}
  --blobs N         blobs that are read, 20 KB each (20000)
  --runs N          rounds; a figure is the median over them (5)
  --seconds N       length of one run (8)
  --connections N   of the load generator (32)
  --profile         print where the CPU time of each run went; needs perf, and slows the runs
  --json            print JSON with every run instead of the table`
}

/** Throws TypeError with a message for the user. */
export function parseOptions(args, own) {
  const options = Object.fromEntries(
    Object.entries(numbers).map(([name, { default: fallback }]) => [
      name,
      { type: 'string', default: fallback },
    ]),
  )
  const { values } = parseArgs({
    args,
    strict: true,
    options: {
      ...options,
      ...own?.options,
      profile: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  const parsed = { profile: values.profile, json: values.json, help: values.help, ...own?.parse(values) }
  for (const [name, range] of Object.entries(numbers)) parsed[name] = wholeNumber(values, name, range)
  return parsed
}
