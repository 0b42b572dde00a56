// The units in docs/systemd, and the examples for /etc/default that belong to them.
import { execFile } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { workspaceFolder } from '../../src/cluster/workspace-programs.js'
import { hasProgram } from '../../src/helpers/page-commands.js'
import { runHosted } from '../../src/helpers/command-host.js'

const folder = join(workspaceFolder(), 'docs', 'systemd')
const units = readdirSync(folder).filter((name) => name.endsWith('.service'))
const hasAnalyze = hasProgram('systemd-analyze')

type Variables = Readonly<Record<string, string>>

function read(name: string): string {
  return readFileSync(join(folder, name), 'utf8')
}

/** `NAME=value` or `NAME="some values"`, as systemd reads them. */
function variablesIn(text: string): Variables {
  const found = [...text.matchAll(/([A-Z_]+)=(?:"([^"]*)"|(\S*))/g)]
  return Object.fromEntries(found.map(([, name = '', quoted, plain]) => [name, quoted ?? plain ?? '']))
}

function defaultsOf(unit: string): Variables {
  return variablesIn([...read(unit).matchAll(/^Environment=(.*)$/gm)].map(([, line]) => line).join(' '))
}

/** What systemd would run: the name of the command and its arguments. */
function commandOf(unit: string, variables: Variables): [string, string[]] {
  const [, line = ''] = /^ExecStart=.*\/\.bin\/(.*)$/m.exec(read(unit)) ?? []
  const [command = '', ...args] = line.replaceAll('%i', '10009').split(' ')
  const valueOf = (name: string) => {
    const value = variables[name]
    if (value === undefined) throw new Error(`${unit} has no default for ${name}`)
    return value
  }
  const expanded = args.flatMap((arg) => {
    const [, whole, split] = /^\$(?:\{(\w+)\}|(\w+))$/.exec(arg) ?? []
    if (whole !== undefined) return [valueOf(whole)]
    return split === undefined ? [arg] : valueOf(split).split(' ').filter(Boolean)
  })
  return [command, expanded]
}

/** The lines below the comment about what a daemon needs of the system. */
function hardeningOf(unit: string): string[] {
  const [, lines = ''] = /^(CapabilityBoundingSet=[^]*?)\n\n/m.exec(read(unit)) ?? []
  return lines.split('\n')
}

/** The command rejects only the invalid log level that is added here, and starts nothing. */
async function expectAccepted(unit: string, variables: Variables): Promise<void> {
  const [command, args] = commandOf(unit, variables)
  const { code, stderr } = await runHosted(command, [...args, '--log-level', 'wrong'])
  expect({ args, code, stderr }).toEqual({
    ...{ args, code: 2 },
    stderr: expect.stringMatching(/^log-level: [^\n]*\n(?!.*: )/) as string,
  })
}

describe.each(units)('%s', (unit) => {
  test.skipIf(!hasAnalyze)('has only lines that systemd takes', async () => {
    const verify = ['verify', '--man=no', join(folder, unit)]
    const { stderr } = await promisify(execFile)('systemd-analyze', verify).catch(
      (error: { stderr: string }) => error,
    )
    // It also reads units of this machine, and says what is wrong with those.
    expect(stderr.split('\n').filter((line) => line.includes('backpack'))).toEqual([])
  })

  test('is hardened like the others', () => {
    const lines = hardeningOf(unit)
    expect(lines.length).toBeGreaterThan(20)
    expect(lines).toEqual(hardeningOf('backpack-store.service'))
  })

  test('starts a command that its program accepts', () => expectAccepted(unit, defaultsOf(unit)))

  test('keeps running when the kernel kills a worker process, if it has any', () => {
    expect(read(unit).includes('\nOOMPolicy=continue\n')).toBe(unit !== 'backpack-replicator.service')
  })

  test('rejects a comment after a value, and names the variable', async () => {
    const defaults = defaultsOf(unit)
    // A path can contain #. With a comment it names no file, and the error says so.
    const names = Object.keys(defaults).filter((name) => /^BACKPACK_(?!.*_FILE$)/.test(name))
    // systemd drops the white space after a closing quote.
    for (const [name, comment] of names.flatMap((name) => [
      [name, ' # live'] as const,
      [name, '# live'] as const,
    ])) {
      const env = { ...defaults, [name]: `${defaults[name]}${comment}` }
      const [command, args] = commandOf(unit, env)
      const { code, stderr } = await runHosted(command, [...args, '--log-level', 'wrong'], { env })
      expect({ code, stderr }).toEqual({
        code: 2,
        stderr: expect.stringContaining(`${name}: contains a comment`) as string,
      })
    }
  })

  test('accepts every line of its example for /etc/default', async () => {
    const example = unit.replace(/@?\.service$/, '.default')
    expect(existsSync(join(folder, example))).toBe(true)
    expect(read(unit)).toContain(`\nEnvironmentFile=-/etc/default/${example.replace('.default', '')}\n`)
    const lines = [...read(example).matchAll(/^#([A-Z_]+=.*)$/gm)].map(([, line = '']) => line)
    expect(lines.length).toBeGreaterThan(2)
    for (const line of lines) {
      // A store of the template has its port from its name, and the example says so.
      if (unit.includes('@') && line.includes('--port')) continue
      const given = variablesIn(line)
      expect(Object.keys(defaultsOf(unit))).toEqual(expect.arrayContaining(Object.keys(given)))
      await expectAccepted(unit, { ...defaultsOf(unit), ...given })
    }
  })
})
