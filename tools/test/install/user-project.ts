// An empty project of a user who installs Backpack, with its own package manager.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import type { PackageManager } from './package-managers.js'
import type { ServedRepository } from './served-repository.js'

/** An installation waits for the registry, which can take more than a minute for one response. */
export const installMsMax = 20 * 60_000

export interface UserProjectOptions {
  readonly manager: PackageManager
  /** PATH for node and the programs that an installation may use. */
  readonly path?: string
  /** The directory that holds the project and its caches. By default it is a new one, which is removed when the test ends. */
  readonly scratch?: string
}

export class UserProject {
  readonly directory: string
  readonly #manager: PackageManager
  readonly #program: string
  readonly #env: NodeJS.ProcessEnv

  private constructor(
    scratch: string,
    registry: string,
    { manager, path = process.env['PATH'] ?? '' }: UserProjectOptions,
  ) {
    this.directory = join(scratch, 'project')
    this.#manager = manager
    this.#program = join(scratch, 'manager', 'node_modules', manager.program)
    // Leaves out what npm tells the scripts that it runs, such as these tests. The caches are removed with the project.
    const inherited = Object.entries(process.env).filter(
      ([name]) =>
        !/^(npm_|AWS_|BACKPACK_(?!LIMIT_WARNINGS$)|INIT_CWD|NODE_(COMPILE_CACHE|ENV|OPTIONS|PATH))/i.test(
          name,
        ),
    )
    this.#env = {
      ...Object.fromEntries(inherited),
      PATH: path,
      CI: 'true',
      AWS_EC2_METADATA_DISABLED: 'true',
      TMPDIR: scratch,
      npm_config_registry: registry,
      npm_config_store_dir: join(scratch, 'pnpm-store'),
      YARN_CACHE_FOLDER: join(scratch, 'yarn-cache'),
      ...(manager.program.startsWith('@yarnpkg/') && {
        YARN_GLOBAL_FOLDER: join(scratch, 'yarn-global'),
        YARN_NPM_REGISTRY_SERVER: registry,
      }),
      ...manager.env,
    }
  }

  /** Call it in a test, unless you give `scratch`. */
  static async create(options: UserProjectOptions): Promise<UserProject> {
    const scratch = options.scratch ?? temporaryDirectory()
    const registry = await mustRun('npm', ['config', 'get', 'registry'], scratch)
    const project = new UserProject(scratch, registry.trim(), options)
    const managerFolder = join(scratch, 'manager')
    mkdirSync(managerFolder)
    const quietly = ['--no-audit', '--no-fund', '--ignore-scripts', '--prefix', managerFolder]
    await mustRun('npm', ['install', ...quietly, options.manager.spec], managerFolder)
    mkdirSync(project.directory)
    const files = {
      'package.json': '{ "name": "project", "private": true, "type": "module" }\n',
      ...options.manager.settings,
    }
    for (const [name, text] of Object.entries(files)) project.write(name, text)
    return project
  }

  /** Adds packages that are already built. Rejects with everything that was printed. */
  async add(...specs: readonly string[]): Promise<void> {
    const { add, withoutScripts = [] } = this.#manager
    await this.manage(...add, ...withoutScripts, ...specs)
  }

  /** Runs the package manager. */
  async manage(...args: readonly string[]): Promise<void> {
    await this.#node([this.#program, ...args])
  }

  /** Adds Backpack from its repository, as `backpack`. */
  async addRepository({ url, commit }: ServedRepository): Promise<void> {
    const { add, allow } = this.#manager
    const permission = allow === undefined ? [] : [allow(url, commit)]
    await this.manage(...add, ...permission, `backpack@${url}`)
  }

  /** Runs an installed command to its end and returns its output. */
  async run(command: string, ...args: readonly string[]): Promise<string> {
    return mustRun(...this.#command(command, args), this.directory, this.#env)
  }

  /** Starts an installed command. It is stopped when the test ends. */
  start(command: string, ...args: readonly string[]): ServerProcess {
    const server = new ServerProcess(...this.#command(command, args), { cwd: this.directory, env: this.#env })
    onTestFinished(() => server.stop())
    return server
  }

  /** Runs commands in a shell, which stops at the first failure. Returns their output. */
  type(commands: string): Promise<string> {
    return mustRun('sh', ['-ec', commands], this.directory, this.#env)
  }

  /** As type(), with the project's package manager first on the PATH, and with further environment variables. */
  async typeInstall(commands: string, variables: Readonly<Record<string, string>>): Promise<void> {
    const managerCommands = join(dirname(this.directory), 'manager', 'node_modules', '.bin')
    const PATH = [managerCommands, this.#env['PATH']].join(delimiter)
    // Otherwise npm downloads the metadata of several hundred packages again, although its cache has them.
    const settings = { npm_config_audit: 'false', npm_config_prefer_offline: 'true' }
    const env = { ...this.#env, ...variables, ...settings, PATH }
    await mustRun('sh', ['-ec', commands], this.directory, env)
  }

  /** As type(), for commands that end with a server. Call the result's `stop` for Ctrl-C. It is stopped when the test ends. */
  startTyped(commands: string): { server: ServerProcess; stop: () => Promise<void> } {
    // npx must fail instead of fetching a package of that name.
    const env = { ...this.#env, npm_config_yes: 'false' }
    const server = new ServerProcess('sh', ['-ec', commands], { cwd: this.directory, env })
    const stop = async () => {
      // npx does not forward signals, so a terminal signals the whole process group.
      if (server.running) process.kill(-server.pid, 'SIGINT')
      await server.ended()
    }
    onTestFinished(() => server.stop())
    return { server, stop }
  }

  /** Makes a package or a scope of test-cluster/node_modules importable, which is much faster than installing it. */
  link(name: string): void {
    const path = join(this.directory, 'node_modules', name)
    mkdirSync(dirname(path), { recursive: true })
    rmSync(path, { recursive: true, force: true })
    symlinkSync(join(workspaceRoot, 'test-cluster', 'node_modules', name), path)
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text)
  }

  /** Runs a module of the project, given as its text. */
  async runModule(name: string, text: string, ...args: readonly string[]): Promise<string> {
    this.write(name, text)
    return this.#node([...(this.#manager.runsCommands ? [this.#program, 'node'] : []), name, ...args])
  }

  #command(command: string, args: readonly string[]): [string, readonly string[]] {
    if (this.#manager.runsCommands) return ['node', [this.#program, 'run', command, ...args]]
    return [join(this.directory, 'node_modules', '.bin', command), args]
  }

  #node(args: readonly string[]): Promise<string> {
    return mustRun('node', args, this.directory, this.#env)
  }
}

async function mustRun(
  program: string,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<string> {
  const { exitCode, stdout, stderr } = await runProgram(program, args, { cwd, env, limitMs: installMsMax })
  if (exitCode === 0) return stdout
  throw new Error(`${program} ${args.join(' ')} ended with ${exitCode}:\n${stdout}${stderr}`)
}
