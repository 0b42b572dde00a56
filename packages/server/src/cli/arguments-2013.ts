// The command line that `backpack` had in 2013.
import { nameOf } from '@backpack/command-line'
import { showHost } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import { serverCommands } from './backpack.js'

const positionalsMin = 3
const positionalsMax = 5
const defaultRedisPort = '6379'

/**
 * Turns `backpack <path> <listen host> <listen port> [redis host] [redis port]` into a command line of `backpack serve`, unless
 * the first argument is the name of a command. Options of `serve` may follow. As in 2013, the store needs no secret.
 * Any other command line is returned unchanged.
 */
export function fromArgumentsOf2013(args: readonly string[], commands: readonly string[]): string[] {
  const firstOption = args.findIndex((each) => each.startsWith('-'))
  const count = firstOption === -1 ? args.length : firstOption
  const [path, host, port, redisHost, redisPort = defaultRedisPort] = args.slice(0, count)
  if (count < positionalsMin || count > positionalsMax) return [...args]
  if (path === undefined || host === undefined || port === undefined || commands.includes(path))
    return [...args]
  if (isServerCommand(path, host, port)) return [...args]
  const served = ['serve', path, '--host', host, '--port', port, '--allow-unsigned']
  const redis = redisHost === undefined ? [] : ['--redis', `${showHost(redisHost)}:${redisPort}`]
  return [...served, ...redis, ...args.slice(count)]
}

/**
 * A directory of 2013 may have the name of a server's command, so the other words decide. `key create 8080` creates a key, and
 * `backup ./data ./copy` has no port, but `key localhost 8080` and `status localhost 8080` serve directories.
 */
function isServerCommand(first: string, second: string, third: string): boolean {
  const command = serverCommands.find((each) => nameOf(each) === first)
  if (command === undefined) return false
  // `generate photos 400` is a mistake for `w=400`, and must not create a store.
  if (first === 'generate' && !existsSync(first)) return true
  return (
    !/^\d+$/.test(third) ||
    ('commands' in command && command.commands.some((each) => nameOf(each) === second))
  )
}
