packages:
  - packages/*
  - tools
  - test-cluster

# Only these packages may run their own scripts at install.
allowBuilds:
  esbuild: true
  zookeeper: true
  unix-dgram: false
  # It brings its binaries.
  classic-level: false

# A transitive dependency of fastify asks for Node 22 and works on 20.
engineStrict: false

# The lockfile names packages by version and checksum, never by the address they came from.
lockfileIncludeTarballUrl: false

# A test uses the addresses that @nuxt/image makes, and not its own image server.
ignoredOptionalDependencies:
  - ipx

# oxlint runs the rules of this ESLint plugin itself.
packageExtensions:
  eslint-plugin-regexp:
    peerDependenciesMeta:
      eslint: { optional: true }
  "@eslint-community/eslint-utils":
    peerDependenciesMeta:
      eslint: { optional: true }
