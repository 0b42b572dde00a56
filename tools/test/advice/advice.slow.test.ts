// Every command and option that a message advises exists. The messages are read from the source, so a new one needs no test of its own.
import { setups } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { alarmCodes } from '../../../packages/coordinator/src/core/alarms/alarm.js'
import { generalRemedy } from '../../../packages/coordinator/src/core/alarms/remedies.js'
import { checkAdvice, type KnownCommand, knownCommands } from './check-advice.js'
import { reachableFrom, readDeclarations } from './source-messages.js'

const declarations = readDeclarations()
const messages = [...declarations].flatMap(([id, { texts }]) =>
  texts.map((text) => ({ id, text, ...checkAdvice(text) })),
)
const runFunctions = [...declarations.keys()].filter((id) => id.includes('#run'))

/** The work of `disk add` is the function `runDiskAdd`, and so on, except for these. */
const irregularWork: Record<string, RegExp> = {
  'backpack serve': /^store.*#runServe$/,
  'backpack check': /^store.*#runCheck$/,
  'backpack bucket check': /^server.*#runCheck$/,
  'backpack-cluster bucket check': /^server.*#runCheck$/,
  'backpack-coordinator': /^coordinator.*#runServe$/,
  'backpack-replicator': /^replicator.*#runServe$/,
  'backpack-images': /#runServeImages$/,
}

function nameOf({ program, title }: KnownCommand): string {
  return `${program} ${title}`.trim()
}

function workOf(command: KnownCommand): string[] {
  const folder = command.program === 'backpack' ? '' : '^server(?!.*2013).*'
  const pattern =
    irregularWork[nameOf(command)] ??
    new RegExp(`${folder}#run${command.title.replaceAll(/\W/g, '')}(?:Command)?$`, 'i')
  return runFunctions.filter((id) => pattern.test(id))
}

test.each([
  ['Run `backpack disk swap A B`.', 'no such command'],
  ['Then: backpack-cluster grow /mnt/c', 'no such command'],
  ['See `queue list`.', 'no such command'],
  ['Run `backpack bucket origin photos --verify`.', 'no option --verify'],
  ['Start backpack-replicator with --backup-to', 'no option --backup-to'],
])('the check rejects "%s"', (text, mistake) => {
  expect(checkAdvice(text).mistakes).toEqual([expect.stringContaining(mistake)])
})

test('the messages and the work of every command are found', () => {
  expect(messages.filter(({ text }) => text.includes('backpack ')).length).toBeGreaterThan(200)
  expect(knownCommands.filter((command) => workOf(command).length === 0).map(nameOf)).toEqual([])
})

test('every command in a message exists, and has the options that follow it', () => {
  expect(messages.flatMap(({ id, mistakes }) => mistakes.map((mistake) => `${id}: ${mistake}`))).toEqual([])
})

test('the same holds for the examples in the help', () => {
  expect(
    knownCommands.flatMap(({ examples }) => examples).flatMap((line) => checkAdvice(line).mistakes),
  ).toEqual([])
})

test.each(setups)(
  'the same holds for the remedies of the setup "%s", which name the command of each option',
  (setup) => {
    const found = alarmCodes.flatMap((code) => {
      const { mistakes, looseOptions } = checkAdvice(generalRemedy(code, setup))
      return [...mistakes, ...looseOptions].map((mistake) => `${code}: ${mistake}`)
    })
    expect(found).toEqual([])
  },
)

/** The commands that keep running. Other commands contain their code too, to work on a stopped server. */
const daemons = knownCommands.filter(({ title }) => ['start', 'serve', ''].includes(title))

/** By function and option: the messages that are right for a reason that the check cannot see. */
const exceptions: Record<string, string> = {
  'variantsCommand --no-mark': 'The parser negates an option with a value too',
  'printOverview --all': 'It is an option of the help, not of a command',
  'collector --expose-gc': 'It is an option of Node',
  'planBeginDrain --copies': 'Only `server drain` demands more than one copy',
  'requireCoordinators --coordinator': 'A server gets other advice',
  'restore --force': 'It says how the backup was made',
  'BucketPhotos --spool': 'Only an import uses the spool',
  'judgeSpace --reserve-bytes': 'It is an option of the store that is examined',
  'judgeMemory --redis': 'It is an option of the store that is examined',
  'noDeleteAdvice --no-delete': 'It describes a key, as `key create` has made it',
  'requireConsent --yes': 'Only the commands that have the option have something to ask',
  'describeHidden --hidden-images': 'Only an import from a directory has hidden files',
  'describeHidden --no-exclude-hidden': 'Only an import from a directory has hidden files',
  'acceptSettings --anything': 'It checks the arguments of `bucket accept`',
  'variantsSettings --widths': 'It checks the arguments of `bucket variants`',
  'variantsSettings --signed-only': 'It checks the arguments of `bucket variants`',
  'variantsSettings --off': 'It checks the arguments of `bucket variants`',
}

/** `printers` are the commands whose code contains the message. */
function canBeFollowed(option: string, printers: readonly KnownCommand[]): boolean {
  const hasIt = ({ options }: KnownCommand) => options.has(option)
  if (printers.length === 0) return knownCommands.some(hasIt)
  // Such a message is about the options of a daemon, as when `doctor` says "Start the server with --workers auto".
  if (printers.some((each) => daemons.includes(each)) || !printers.some(hasIt)) return daemons.some(hasIt)
  return printers.every(hasIt)
}

test('an option without a command exists for the commands that can print the message', () => {
  const reaches = knownCommands.map((command) => ({
    command,
    ids: reachableFrom(workOf(command), declarations),
  }))
  const found = messages.flatMap(({ id, text, looseOptions }) => {
    // A part of a command line that is assembled elsewhere, such as "--to VALUE", may belong to any command.
    const isFragment = !/(?:^| )[A-Z]?[a-z]+\b/.test(text)
    const printers = isFragment ? [] : reaches.filter(({ ids }) => ids.has(id)).map(({ command }) => command)
    return looseOptions
      .filter((option) => !canBeFollowed(option, printers))
      .map((option) => ({ key: `${id.split('#')[1]} ${option}`, where: `${id}: ${text}` }))
  })
  expect(
    found.filter(({ key }) => !(key in exceptions)),
    'Name the command in these messages',
  ).toEqual([])
  expect(
    Object.keys(exceptions).filter((key) => !found.some((each) => each.key === key)),
    'Remove these entries',
  ).toEqual([])
})
