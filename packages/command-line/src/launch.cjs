// Every command runs this before its code is loaded. The build copies this file into the dist folder of each package with
// commands. It is CommonJS without newer syntax for two reasons: an old Node must be able to read it, and the size of libuv's
// thread pool can only be set before any ES module is loaded.
'use strict'

const path = require('path')

const nodeMin = { major: 20, minor: 19 }
const threads = '8'
const commands = './cli/main.js'

/**
 * The files in `bin` load the copy with `module.require`, which the type checker does not follow into dist, and give it this type.
 * @template Cli
 * @typedef {{ launch(run: (cli: Cli, version: string) => unknown): Promise<unknown> | undefined }} Launcher
 */

/** Loads the commands of the package and passes them to `run`, together with the version. @type {Launcher<unknown>['launch']} */
exports.launch = function launch(run) {
  const node = process.versions.node.split('.')
  const major = Number(node[0])
  if (major < nodeMin.major || (major === nodeMin.major && Number(node[1]) < nodeMin.minor)) {
    const needed = nodeMin.major + '.' + nodeMin.minor
    console.error('Backpack needs Node.js ' + needed + ' or newer; this is ' + process.version + '.')
    console.error('Install a newer one (https://nodejs.org/) and try again.')
    process.exit(1)
  }
  // This is the version of the package that this file is copied into.
  const version = require(path.join(__dirname, '..', 'package.json')).version
  if (process.argv.length === 3 && process.argv[2] === '--version') {
    console.log(version)
    return undefined
  }
  if (process.env.UV_THREADPOOL_SIZE === undefined) process.env.UV_THREADPOOL_SIZE = threads
  return import(commands).then((cli) => run(cli, version))
}
