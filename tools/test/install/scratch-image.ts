// Builds a Dockerfile without Docker: each stage is a scratch directory, and every absolute path of an instruction is moved below
// it. The programs are those of `path`, not of the base image, and everything runs as the current user. An instruction or flag that
// is not implemented here throws, so that the Dockerfile cannot outgrow its test unnoticed.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'

const limitMs = 8 * 60_000

export interface ScratchImage {
  readonly base: string
  /** The directory that stands for `/`. */
  readonly root: string
  readonly env: NodeJS.ProcessEnv
  /** The arguments of USER, VOLUME, EXPOSE, HEALTHCHECK, ENTRYPOINT and CMD, as they are written. */
  readonly config: Record<string, string>
  /** The Debian packages that the stage would install. */
  readonly packages: string[]
}

export interface BuildOptions {
  readonly dockerfile: string
  readonly context: string
  /** An empty directory. */
  readonly scratch: string
  /** The environment of the base image. */
  readonly env: NodeJS.ProcessEnv
}

/** Moves the absolute paths in a command or a value below `root`. */
export function below(root: string, text: string): string {
  return text.replaceAll(/(?<=^|[\s=:"'])\/(?=\w)/g, `${root}/`)
}

/** Returns the last stage. The others are removed, so that nothing in it can depend on them. */
export async function buildImage({ dockerfile, context, scratch, env }: BuildOptions): Promise<ScratchImage> {
  const sent = join(scratch, 'context')
  copyContext(context, sent, readFileSync(`${dockerfile}.dockerignore`, 'utf8'))
  const stages = new Map<string, ScratchImage>()
  let image: ScratchImage | undefined
  let cwd = ''
  for (const line of linesOf(readFileSync(dockerfile, 'utf8').replaceAll('\\\n', ''))) {
    const [keyword = '', ...words] = line.split(/ +/)
    if (keyword === 'FROM') {
      const [base = '', , name = String(stages.size)] = words
      cwd = join(scratch, `stage-${name}`)
      mkdirSync(cwd)
      image = { base, root: cwd, env: { ...env }, config: {}, packages: [] }
      stages.set(name, image)
      continue
    }
    if (image === undefined) throw new Error(`${line}: comes before FROM`)
    const text = words.join(' ')
    if (keyword === 'WORKDIR') {
      cwd = resolve(cwd, below(image.root, text))
      mkdirSync(cwd, { recursive: true })
    } else if (keyword === 'ENV') setVariables(image, words)
    else if (keyword === 'RUN') await run(image, cwd, text)
    else if (keyword === 'COPY') {
      const [, stage] = /^--from=(\S+) /.exec(text) ?? []
      const from = stage === undefined ? sent : stages.get(stage)?.root
      if (from === undefined) throw new Error(`${line}: there is no such stage`)
      const target = below(image.root, words.at(-1) ?? '')
      for (const source of words.slice(stage === undefined ? 0 : 1, -1)) copy(join(from, source), cwd, target)
    } else if (/^(?:USER|VOLUME|EXPOSE|HEALTHCHECK|ENTRYPOINT|CMD)$/.test(keyword))
      image.config[keyword] = text
    else throw new Error(`${line}: is not implemented`)
  }
  if (image === undefined) throw new Error(`${dockerfile} has no FROM`)
  for (const { root } of stages.values()) if (root !== image.root) rmSync(root, { recursive: true })
  return image
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
}

/** As in Docker, a pattern also matches everything below its path, and the last matching pattern decides. */
function copyContext(from: string, to: string, ignoreFile: string): void {
  const rules = linesOf(ignoreFile).map((line) => {
    if (!/^!?[\w./*-]+$/.test(line) || line.includes('**')) throw new Error(`${line}: is not implemented`)
    const pattern = line.replace(/^!/, '')
    const source = pattern.replaceAll('.', '\\.').replaceAll('*', '[^/]*')
    return { pattern, isException: line !== pattern, matcher: new RegExp(`^${source}(?:/|$)`) }
  })
  const visit = (folder: string) => {
    for (const entry of readdirSync(join(from, folder), { withFileTypes: true })) {
      const path = join(folder, entry.name)
      const isSent = rules.findLast(({ matcher }) => matcher.test(path))?.isException ?? true
      if (entry.isDirectory()) {
        if (isSent || rules.some(({ isException, pattern }) => isException && pattern.startsWith(`${path}/`)))
          visit(path)
      } else if (isSent) cpSync(join(from, path), join(to, path), { verbatimSymlinks: true })
    }
  }
  visit('')
}

function copy(source: string, cwd: string, target: string): void {
  const isIntoFolder = statSync(source).isFile() && /(?:^\.|\/)$/.test(target)
  const path = resolve(cwd, target, isIntoFolder ? basename(source) : '')
  mkdirSync(dirname(path), { recursive: true })
  cpSync(source, path, { recursive: true, verbatimSymlinks: true })
}

function setVariables({ root, env }: ScratchImage, pairs: readonly string[]): void {
  for (const pair of pairs) {
    const [, name, value = ''] = /^(\w+)=([^"']*)$/.exec(below(root, pair)) ?? []
    if (name === undefined) throw new Error(`ENV ${pair}: is not implemented`)
    env[name] = value.replaceAll(/\$(\w+)/g, (_, used: string) => env[used] ?? '')
  }
}

async function run({ root, env, packages }: ScratchImage, cwd: string, command: string): Promise<void> {
  const [, installed] =
    /^apt-get update && apt-get install --yes --no-install-recommends ([a-z\d .+-]+) && rm -rf \/var\/lib\/apt\/lists\/\*$/.exec(
      command,
    ) ?? []
  if (installed !== undefined) return void packages.push(...installed.split(' '))
  // These could lead out of the scratch directory. Without a prefix, a global install would change the machine's Node.
  if (/^--|\bapt|[~$`<>]|\.\.|\s\/(?!\w)| (?:-g|--global(?! --prefix \/))\b/.test(command))
    throw new Error(`RUN ${command}: is not implemented`)
  const owner = `${process.getuid?.()}:${process.getgid?.()}`
  const script = below(root, command).replaceAll(/(?<=\bchown )\d+:\d+/g, owner)
  const { exitCode, stdout, stderr } = await runProgram('sh', ['-c', script], { cwd, env, limitMs })
  if (exitCode !== 0) throw new Error(`RUN ${command} ended with ${exitCode}:\n${stdout}${stderr}`)
}
