packages:
  - packages/*
  - tools
  - test-cluster

# Only these packages may run their own scripts at install.
allowBuilds:
  esbuild: true
  pnpm: true
  zookeeper: true
  unix-dgram: false
  # It brings its binaries.
  classic-level: false

# zookeeper 7.3 uses a name that V8 has removed, so it does not compile without this.
patchedDependencies:
  zookeeper@7.3.0: tools/setup/patches/zookeeper.patch
# The folder of a patched package would have `=` in its name, which make cannot handle. A shorter name ends before it.
virtualStoreDirMaxLength: 56

# tools/bootstrap.mjs chooses the version of pnpm.
pmOnFail: ignore

# The lockfile names packages by version and checksum, never by the address they came from.
lockfileIncludeTarballUrl: false

# A test uses the addresses that @nuxt/image makes, and not its own image server.
overrides:
  "@nuxt/image>ipx": "-"

# oxlint runs the rules of this ESLint plugin itself.
packageExtensions:
  eslint-plugin-regexp:
    peerDependenciesMeta:
      eslint: { optional: true }
  "@eslint-community/eslint-utils":
    peerDependenciesMeta:
      eslint: { optional: true }
