// Makes V8 optimise only the hottest code. Tests and builds seldom repeat enough work to repay the optimising compilers, which take a
// fifth of their CPU time. This is a module, because NODE_OPTIONS does not accept these flags.
'use strict'

function optimiseLater() {
  // Later versions have other flags, and print an error for an unknown one.
  if (!process.versions.node.startsWith('20.')) return
  // require() would fail where this file is bundled into the configuration of tsup or vitest.
  const { setFlagsFromString } = process.getBuiltinModule('node:v8')
  // The defaults are 67,584 and 1,800,000 bytes of executed code.
  setFlagsFromString('--interrupt-budget=1000000')
  setFlagsFromString('--wasm-tiering-budget=200000000')
}

// With `--require`, nothing else calls it.
if (Reflect.get(module, 'isPreloading') === true) optimiseLater()

module.exports = { optimiseLater }
