import { expect, test } from 'vitest'
import { runProgram } from '../../../src/admin/nginx/configuration-file.js'

const limitMs = 20_000

test('returns the exit code and both streams', async () => {
  const result = await runProgram(['sh', '-c', 'echo out; echo err >&2; exit 3'], { limitMs })
  expect(result?.exitCode).toBe(3)
  expect(result?.output.split('\n').sort()).toEqual(['err', 'out'])
})

test('arguments are passed verbatim, without a shell', async () => {
  const result = await runProgram(['printf', '%s|', 'a b', '$HOME', '"; exit 9', ''], { limitMs })
  expect(result).toEqual({ exitCode: 0, output: 'a b|$HOME|"; exit 9||' })
})

test('a missing program returns undefined', async () => {
  expect(await runProgram(['no-such-program'], { limitMs })).toBeUndefined()
})

test('a program that does not exit is killed', async () => {
  expect(await runProgram(['sleep', '600'], { limitMs: 100 })).toEqual({ exitCode: null, output: '' })
})

test('processes that it leaves in the background are not waited for', async () => {
  const result = await runProgram(['sh', '-c', 'sleep 30 & echo $!'], { limitMs })
  process.kill(Number(result?.output))
  expect(result?.exitCode).toBe(0)
})
