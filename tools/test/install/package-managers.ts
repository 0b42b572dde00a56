// The package managers that users install Backpack with, each in one version.

export interface PackageManager {
  readonly title: string
  /** The name by which npm fetches it. */
  readonly spec: string
  /** Its program, below the node_modules into which it was fetched. */
  readonly program: string
  /** The arguments before the packages to add. */
  readonly add: readonly string[]
  /**
   * Further arguments before the packages. They keep the ZooKeeper client from compiling, which takes longer than all the rest.
   * The other managers ask before they compile.
   */
  readonly withoutScripts?: readonly string[]
  /** Files of the project that give it permissions and settings. */
  readonly settings?: Readonly<Record<string, string>>
  readonly env?: Readonly<Record<string, string>>
  /** The argument that lets a package from a repository build itself, as the manual says. */
  readonly allow?: (url: string, commit: string) => string
  /** Whether it must run commands itself, because it makes no folder of them. */
  readonly runsCommands?: boolean
}

const npm = {
  program: 'npm/bin/npm-cli.js',
  add: ['install', '--no-audit', '--no-fund'],
  withoutScripts: ['--ignore-scripts'],
}
const yarn4 = { spec: '@yarnpkg/cli-dist@4.18.1', program: '@yarnpkg/cli-dist/bin/yarn.js', add: ['add'] }

export const npm10: PackageManager = { ...npm, title: 'npm 10', spec: 'npm@10.9.11' }
export const npm11: PackageManager = { ...npm, title: 'npm 11', spec: 'npm@11.21.3' }
/** It also blocks the scripts of packages, so the ZooKeeper client is not compiled. */
export const npm12: PackageManager = {
  ...npm,
  title: 'npm 12',
  spec: 'npm@12.2.3',
  allow: () => '--allow-git=all',
}

export const pnpm10: PackageManager = {
  title: 'pnpm 10',
  spec: 'pnpm@10.34.9',
  program: 'pnpm/bin/pnpm.cjs',
  add: ['add'],
  allow: (url, commit) => `--allow-build=backpack@${url}#${commit}`,
}

export const yarn1: PackageManager = {
  title: 'Yarn 1',
  spec: 'yarn@1.22.22',
  program: 'yarn/bin/yarn.js',
  add: ['add', '--non-interactive'],
  withoutScripts: ['--ignore-scripts'],
}

export const yarn4Modules: PackageManager = {
  ...yarn4,
  title: 'Yarn 4 with node_modules',
  settings: yarnSettings('node-modules'),
}

export const yarn4PlugAndPlay: PackageManager = {
  ...yarn4,
  title: "Yarn 4 with Plug'n'Play",
  settings: yarnSettings('pnp'),
  runsCommands: true,
}

function yarnSettings(nodeLinker: string): Record<string, string> {
  const settings = { nodeLinker, enableTelemetry: false }
  // JSON is valid YAML.
  return { '.yarnrc.yml': JSON.stringify(settings), 'yarn.lock': '' }
}
