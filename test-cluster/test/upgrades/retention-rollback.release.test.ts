// Version 1.2.0 cannot honour a stored retention setting, so it must refuse the data until the setting is cleared.
// @module-tag release-1-2-0
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { releaseFolder } from '../../../tools/setup/releases.mjs'
import { findProgram } from '../../src/cluster/workspace-programs.js'
import { environmentOf, runCommand, startCommand } from '../../src/helpers/run-command.js'
import { temporaryDirectory } from '../../src/helpers/temporary-directory.js'
import { ProcessOutput } from '../../src/servers/process-output.js'

const serving = /Serving \S+ at (\S+)[^]*Ctrl-C stops it/

describe('version 1.2.0', () => {
  let program = ''
  beforeAll(() => {
    program = findProgram('backpack', releaseFolder('1.2.0')).path
  })

  function startFormer(...args: string[]) {
    const child = spawn(process.execPath, [program, ...args], { env: environmentOf({}) })
    const output = new ProcessOutput(child)
    const ended = once(child, 'close').then(([code]) => ({ code: code as unknown, stderr: output.stderr }))
    const stop = () => (child.kill('SIGTERM'), ended)
    onTestFinished(async () => void (await stop()))
    return { output, ended, stop }
  }

  test.each([[[]], [['--keep-deleted', '0', '--erase-after', '24h']]])(
    'refuses a server that was started with %j, and its store, until the setting is cleared',
    async (options) => {
      const directory = temporaryDirectory()
      const store = join(directory, 'store-1')
      const server = startCommand('backpack', ['start', directory, '--port', '0', ...options])
      const [, url] = await server.printed(serving)
      expect((await fetch(`${url}/photos/a`, { method: 'PUT', body: 'meow' })).status).toBe(200)
      server.kill('SIGTERM')
      await server.ended()

      for (const [args, message] of [
        [['start', directory, '--port', '0'], 'formatVersion'],
        [['backup', directory, temporaryDirectory()], 'formatVersion'],
        [['serve', store, '--port', '0'], 'is not of format version 1'],
        [['compact', store], 'is not of format version 1'],
        [['takeover', store], 'is not of format version 1'],
      ] as const)
        expect(await startFormer(...args).ended).toEqual({
          code: 1,
          stderr: expect.stringContaining(message) as string,
        })

      const clear = ['retention', '--keep-deleted', '0', '--erase-after', '0', '--yes', '--file', directory]
      const cleared = await runCommand('backpack', clear)
      const warning = /^Warning: This shortens the retention .*\n/
      expect([cleared.code, cleared.stderr.replace(warning, '')]).toEqual([0, ''])
      const backup = temporaryDirectory()
      expect((await runCommand('backpack', ['backup', directory, backup])).code).toBe(0)
      expect(await startFormer('restore', backup, temporaryDirectory()).ended).toMatchObject({ code: 0 })
      expect(await startFormer('takeover', store, '--dry-run').ended).toMatchObject({ code: 0 })
      const [, formerUrl] = await startFormer('start', directory, '--port', '0').output.printed(serving)
      expect(await (await fetch(`${formerUrl}/photos/a`)).text()).toBe('meow')
    },
  )

  test('as a replica, it is reported by the command and by doctor', async () => {
    const directory = temporaryDirectory()
    const secretFile = join(temporaryDirectory(), 'secret')
    writeFileSync(secretFile, 'the secret of this cluster', { mode: 0o600 })
    const secret = ['--cluster-secret-file', secretFile]
    const replica = startFormer(
      'serve',
      temporaryDirectory(),
      '--port',
      '0',
      '--reserve-bytes',
      '0',
      ...secret,
    )
    const [, url = ''] = await replica.output.printed(/Serving \S+ at (\S+)\/ /)
    await startCommand('backpack', ['start', directory, '--port', '0', '--replica', url, ...secret]).printed(
      serving,
    )
    const warning = `Replica ${url} runs 1.2.0 or earlier, and ignores the setting`
    const changed = await runCommand('backpack', ['retention', '--keep-deleted', '30d', '--file', directory])
    expect(changed).toMatchObject({ code: 0, stderr: `Warning: ${warning}.\n` })
    expect((await runCommand('backpack', ['doctor', '--file', directory])).stdout).toContain(warning)
  })

  test('refuses to back up to a target with generations, but restores its latest state', async () => {
    const [directory, target] = [temporaryDirectory(), temporaryDirectory()]
    const server = startFormer('start', directory, '--port', '0')
    const [, url] = await server.output.printed(serving)
    expect((await fetch(`${url}/photos/a`, { method: 'PUT', body: 'meow' })).status).toBe(200)
    expect((await runCommand('backpack', ['backup', directory, target])).code).toBe(0)
    expect(await startFormer('backup', directory, target).ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('another server') as unknown,
    })
    expect((await startFormer('restore', target, temporaryDirectory()).ended).code).toBe(0)
    expect((await runCommand('backpack', ['backup', directory, target, '--keep', '1'])).code).toBe(0)
    expect((await startFormer('backup', directory, target).ended).code).toBe(0)
  })

  test('serves a server that has grown', async () => {
    const directory = temporaryDirectory()
    const growth = [1, 2].flatMap(() => ['--grow', temporaryDirectory()])
    const server = startCommand('backpack', [
      'start',
      directory,
      '--port',
      '0',
      '--keep-deleted',
      '0',
      ...growth,
    ])
    const [, url] = await server.printed(serving)
    const names = Array.from({ length: 50 }, (_, at) => `photo-${at}`)
    for (const name of names) await fetch(`${url}/photos/${name}`, { method: 'PUT', body: name })
    server.kill('SIGTERM')
    await server.ended()
    const [, formerUrl] = await startFormer('start', directory, '--port', '0').output.printed(serving)
    for (const name of names) expect(await (await fetch(`${formerUrl}/photos/${name}`)).text()).toBe(name)
  })
})
