// The dependencies in the root package.json are for installs from git. In the workspace the root gets others instead: the tools,
// where npx, editors and configuration files look for them, and the published packages, for their commands and for test-cluster.
// docs/design/decisions.md#the-root-package has the reasons.
'use strict'

const { devDependencies: tools } = require('./tools/package.json')

const published = {
  '@backpack/coordinator': 'workspace:*',
  '@backpack/replicator': 'workspace:*',
  '@backpack/store': 'workspace:*',
}

module.exports = {
  hooks: {
    /** @param {{ name?: string }} manifest */
    readPackage(manifest) {
      if (manifest.name !== 'backpack') return manifest
      const devDependencies = { ...tools, ...published }
      return { ...manifest, dependencies: {}, optionalDependencies: {}, devDependencies }
    },
  },
}
