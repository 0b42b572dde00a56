// Preloaded into `backpack start`, this gives its coordinator the limits in TEST_DEFAULT_LIMITS. The command has no options for them.
const { join } = require('node:path')
const { pathToFileURL } = require('node:url')

const text = process.env['TEST_DEFAULT_LIMITS']
// The workers inherit the preload, but have no launcher and no Coordinator. They keep the real limits.
delete process.env['TEST_DEFAULT_LIMITS']

if (text !== undefined) {
  const packages = join(String(process.argv[1]), '../../..')
  const launcher = require(join(packages, 'store/dist/launch.cjs'))
  const { launch } = launcher
  // The launcher must size the thread pool before any ES module is loaded.
  launcher.launch = (/** @type {Function} */ run, /** @type {string} */ entry) =>
    launch(async (/** @type {unknown[]} */ ...args) => {
      const { Coordinator } = await import(pathToFileURL(join(packages, 'coordinator/dist/index.js')).href)
      const open = Coordinator.open.bind(Coordinator)
      Coordinator.open = (/** @type {{ limits?: object }} */ options) =>
        open({ ...options, limits: { ...JSON.parse(text), ...options.limits } })
      return run(...args)
    }, entry)
}
