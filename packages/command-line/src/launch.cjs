// Every command runs this before its code is loaded. The build copies this file into the dist folder of each package with
// commands. It is CommonJS without newer syntax for two reasons: an old Node must be able to read it, and the size of libuv's
// thread pool can only be set before any ES module is loaded.
'use strict'

const path = require('path')

const nodeMin = [20, 19]
const threads = '8'

/** Loads dist/cli/<entry>.js, by default main.js, and passes it to `run`, together with the version. */
exports.launch = function launch(run, entry) {
  const node = process.versions.node.split('.').map(Number)
  if (node[0] < nodeMin[0] || (node[0] === nodeMin[0] && node[1] < nodeMin[1])) {
    console.error(
      'Backpack needs Node.js ' + nodeMin.join('.') + ' or newer; this is ' + process.version + '.',
    )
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
  return import('./cli/' + (entry || 'main') + '.js').then((cli) => run(cli, version))
}
