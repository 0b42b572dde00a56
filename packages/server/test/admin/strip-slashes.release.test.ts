import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { keyVariables, startedCommand } from '../start/started.js'

test('a bucket strips slashes after a restart, and after a rewind has recovered it', async () => {
  const directory = temporaryDirectory()
  const wordsOf = (words: string) => [...words.split(' '), '--file', directory]
  const run = async (words: string) => {
    const { code, stdout, stderr } = await runHosted('backpack', wordsOf(words))
    expect(code, stderr).toBe(0)
    return stdout
  }
  const first = await startedCommand([directory], keyVariables)
  for (const name of ['kept', 'removed']) await run(`bucket add ${name}`)
  for (const name of ['kept', 'removed']) {
    await run(`bucket strip-slashes ${name}`)
    await first.signed.status('PUT', `/${name}//a`, 'a')
  }
  const rewind = `rewind removed --to ${new Date().toISOString()} --yes`
  for (const path of ['/removed/a', '/removed']) expect(await first.signed.status('DELETE', path)).toBe(204)
  await first.stop()

  const again = await startedCommand([directory], keyVariables)
  expect(await again.signed.get('/kept//a')).toBe('a')
  await run(rewind)
  expect(await run('bucket show removed')).toContain('strips leading slashes')
})
