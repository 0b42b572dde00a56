// `backpack` beside a coordinator package of another version.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const packages = join(import.meta.dirname, '../../..')

test('the commands of a server name both versions, and those of a store still work', async () => {
  const root = temporaryDirectory()
  for (const name of ['store', 'coordinator']) {
    for (const part of ['package.json', 'bin', 'dist'])
      cpSync(join(packages, name, part), join(root, name, part), { recursive: true })
    symlinkSync(join(packages, name, 'node_modules'), join(root, name, 'node_modules'))
  }
  const manifestFile = join(root, 'coordinator/package.json')
  const manifest = JSON.parse(readFileSync(manifestFile, 'utf8')) as { version: string }
  writeFileSync(manifestFile, JSON.stringify({ ...manifest, version: '9.0.0' }))
  // pnpm adds a folder with all packages of the workspace.
  const env = { ...process.env, NODE_PATH: '' }
  const backpack = (...args: string[]) =>
    runProgram(process.execPath, [join(root, 'store/bin/backpack.cjs'), ...args], { cwd: root, env })

  for (const args of [['start'], ['backup', 'data', 'copy']]) {
    const { exitCode, stderr } = await backpack(...args)
    expect(stderr).toContain(`@backpack/store is ${manifest.version}, and @backpack/coordinator is 9.0.0`)
    expect([exitCode, existsSync(join(root, 'data'))]).toEqual([1, false])
  }
  expect((await backpack('import', 'store/bin', 'single', '--store')).exitCode).toBe(0)
})
