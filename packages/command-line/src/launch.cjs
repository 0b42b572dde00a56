// Every command runs this before its code is loaded. The build copies this file into the dist folder of each package with
// commands. It is CommonJS without newer syntax for two reasons: an old Node must be able to read it, and the size of libuv's
// thread pool can only be set before any ES module is loaded.
'use strict'

const fs = require('fs')
const path = require('path')

const nodeMin = 26
const threads = '8'
// A disk that hangs keeps the threads of its reads and writes, so the commands that run stores need enough for all disks.
const threadsByCommand = new Map([
  ['start', 128],
  ['serve', 40],
])

// Node opens all modules that a module imports at once, and a server has more than a limit of 256 open files allows. The loader reads
// them by URL with this function, so this makes it read one at a time. Workers preload this file for the same reason.
const readFile = fs.promises.readFile
fs.promises.readFile = function (file, options) {
  const isModule = file instanceof URL && /\.m?js$/.test(file.pathname) && options === undefined
  return isModule ? new Promise((resolve) => resolve(fs.readFileSync(file))) : readFile(file, options)
}

/** Tells the stores the size of the pool. Child processes get the usual size. */
function sizeThreadPool(command) {
  if (process.env.UV_THREADPOOL_SIZE !== undefined) return
  const count = threadsByCommand.get(command)
  if (count !== undefined) {
    process.env.UV_THREADPOOL_SIZE = String(count)
    // The first use creates the pool.
    fs.stat(__dirname, () => undefined)
    global[Symbol.for('backpack.threads')] = count
  }
  process.env.UV_THREADPOOL_SIZE = threads
}

/** Loads dist/cli/<entry>.js, by default main.js, and passes it to `run`, together with the version. */
exports.launch = function launch(run, entry) {
  if (parseInt(process.versions.node, 10) < nodeMin) {
    console.error('Backpack needs Node.js ' + nodeMin + ' or newer; this is ' + process.version + '.')
    console.error('Install a newer one (https://nodejs.org/) and try again.')
    process.exit(1)
  }
  // This is the version of the package that this file is copied into.
  const version = require(path.join(__dirname, '..', 'package.json')).version
  if (process.argv.length === 3 && process.argv[2] === '--version') {
    console.log(version)
    return undefined
  }
  sizeThreadPool(entry === 'backpack' ? process.argv[2] : undefined)
  return import('./cli/' + (entry || 'main') + '.js').then((cli) => run(cli, version))
}
