// Serves the files of this workspace, committed or not, as a Git repository from which package managers can install.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { copyFileSync, createReadStream, existsSync, mkdirSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'

const identity = ['-c', 'user.name=Tests', '-c', 'user.email=tests@example.com', '-c', 'commit.gpgsign=false']

export interface ServedRepository {
  /** The address for package managers. */
  readonly url: string
  readonly commit: string
}

/** The names by which the libraries are imported when they come from the repository. */
export const libraryNames = {
  store: 'backpack',
  coordinator: 'backpack/coordinator',
  replicator: 'backpack/replicator',
}

/** Call it at the top of a test file. */
export function serveRepository(): ServedRepository {
  const directory = commonTemporaryDirectory()
  const served = { url: '', commit: '' }
  const server = createServer((request, response) => {
    const path = join(directory, new URL(request.url ?? '/', 'http://localhost').pathname)
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) createReadStream(path).pipe(response)
    else response.writeHead(404).end()
  })

  beforeAll(async () => {
    const work = join(directory, 'work')
    const listing = await git(workspaceRoot, 'ls-files', '-z', '--cached', '--others', '--exclude-standard')
    for (const name of listing.split('\0').filter((each) => existsSync(join(workspaceRoot, each)))) {
      mkdirSync(dirname(join(work, name)), { recursive: true })
      if (name !== '') copyFileSync(join(workspaceRoot, name), join(work, name))
    }
    await git(work, 'init', '--quiet', '--initial-branch=main')
    await git(work, 'add', '--all')
    await git(work, ...identity, 'commit', '--quiet', '--message=All')
    served.commit = (await git(work, 'rev-parse', 'HEAD')).trim()
    await git(directory, 'clone', '--quiet', '--bare', work, 'backpack.git')
    // Makes the repository readable over plain HTTP.
    await git(join(directory, 'backpack.git'), 'update-server-info')
    await once(server.listen(0, '127.0.0.1'), 'listening')
    served.url = `git+http://127.0.0.1:${(server.address() as AddressInfo).port}/backpack.git`
  })
  afterAll(() => {
    server.close()
    server.closeAllConnections()
  })
  return served
}

async function git(cwd: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runProgram('git', args, { cwd })
  if (exitCode !== 0) throw new Error(`git ${args.join(' ')}: ${stderr}`)
  return stdout
}
