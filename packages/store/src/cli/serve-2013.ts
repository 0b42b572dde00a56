// Accepts the command line of 2013: `backpack <path> <listen host> <listen port> [redis host] [redis port]`
import { showHost } from '@backpack/protocol'
import { serverCommands } from './backpack.js'

const positionalsMin = 3
const positionalsMax = 5
const defaultRedisPort = '6379'

/**
 * Turns a command line of 2013 into one of `backpack serve`. It has three to five arguments, and the first one is not the name of
 * a command. Options of `serve` may follow. Any other command line is returned unchanged.
 */
export function fromArgumentsOf2013(args: readonly string[], commands: readonly string[]): string[] {
  const firstOption = args.findIndex((each) => each.startsWith('-'))
  const count = firstOption === -1 ? args.length : firstOption
  const [path, host, port, redisHost, redisPort = defaultRedisPort] = args.slice(0, count)
  if (count < positionalsMin || count > positionalsMax) return [...args]
  if (path === undefined || host === undefined || port === undefined || commands.includes(path))
    return [...args]
  // `backup <directory> <target>` has three arguments too, but the last one is not a port.
  if (!/^\d+$/.test(port) && serverCommands.some(({ usage }) => usage.startsWith(`${path} `)))
    return [...args]
  const served = ['serve', path, '--host', host, '--port', port]
  const redis = redisHost === undefined ? [] : ['--redis', `${showHost(redisHost)}:${redisPort}`]
  return [...served, ...redis, ...args.slice(count)]
}
