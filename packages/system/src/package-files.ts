// The files of an installed package: its manifest, and the programs that it runs in child processes.
import { type ChildProcess, fork } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, parse } from 'node:path'
import { fileURLToPath } from 'node:url'
import { createRequire } from 'node:module'

interface Manifest {
  readonly name?: string
  readonly version: string
}

/**
 * Finds the code of a child process, which is in `dist` of its package. The calling module may be anywhere in there, or beside it when
 * tests run the source. Returns undefined if somebody bundled the package into another program.
 */
export function findBuiltFile(fileName: string, moduleUrl: string): string | undefined {
  let folder = dirname(fileURLToPath(moduleUrl))
  for (let parent = dirname(folder); parent !== folder; folder = parent, parent = dirname(folder)) {
    const found = [join(folder, fileName), join(folder, 'dist', fileName)].find((file) => existsSync(file))
    if (found !== undefined) return found
  }
  return undefined
}

/** For messages: the installed file of a page such as `server/recovery.md`. A bundled copy of the package has no manual. */
export function manualPage(page: string): string {
  return findBuiltFile(`docs/${page}`, import.meta.url) ?? `docs/${page} in Backpack's package`
}

/**
 * The `cwd` for a child process that runs Node, which cannot start a thread or resolve a path in a directory that was removed. Undefined
 * while the working directory exists, so that relative paths keep their meaning.
 */
export function childDirectory(): string | undefined {
  try {
    // process.cwd() caches its result.
    realpathSync.native('.')
    return undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? parse(process.execPath).root : undefined
  }
}

/** Starts a child that talks through messages, and gets none of this process's secrets. `withPipe` adds a pipe as descriptor 4. */
export function forkWorker(
  file: string,
  args: readonly string[] = [],
  { withPipe = false, threads }: { withPipe?: boolean; threads?: number | undefined } = {},
): ChildProcess {
  const needed = Object.entries(process.env).filter(([name]) =>
    /^(?:PATH|HOME|TMPDIR|NODE_OPTIONS|NODE_PATH|LD_\w+|FONTCONFIG_\w+)$/.test(name),
  )
  return fork(file, args, {
    cwd: childDirectory(),
    env: { ...Object.fromEntries(needed), MALLOC_ARENA_MAX: '2', UV_THREADPOOL_SIZE: threads?.toString() },
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...(withPipe ? (['pipe'] as const) : [])],
  })
}

/**
 * The version of a package. `moduleUrl` is `import.meta.url` of one of its modules. The coordinator's package contains the code of the other
 * daemons, which then have its version. 'unknown' if the module was bundled into a program that cannot resolve the package.
 */
export function versionOf(packageName: string, moduleUrl: string): string {
  try {
    const require = createRequire(moduleUrl)
    const nearest = findBuiltFile('package.json', moduleUrl)
    const host = nearest === undefined ? undefined : (require(nearest) as Manifest)
    if (host?.name === '@backpack/coordinator') return host.version
    return (require(`${packageName}/package.json`) as Manifest).version
  } catch {
    return 'unknown'
  }
}
