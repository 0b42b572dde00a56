// Reads the files that a configuration names. They are checked even if the rest of it is wrong, so that all problems are
// reported at once.
import { type CertificateFiles, readCertificate, readPem } from '@backpack/http-server'
import { messageOf, type Secret } from '@backpack/protocol'
import { readSecret } from '@backpack/system'
import { resolve } from 'node:path'
import type { ConfigProblem } from '../../common/schema-problems.js'
import { isBlank, proxyOf } from './section.js'

const pathNames = ['cert_file', 'key_file', 'redirect-token-file', 'root'] as const

/** Absolute paths by name. A name without a path is missing. */
export type NamedPaths = Readonly<Partial<Record<(typeof pathNames)[number], string>>>

/** Finds the paths in a configuration that was not checked yet. Relative paths start at `folder`. */
export function pathsIn(value: unknown, folder: string): NamedPaths {
  const proxy = proxyOf(value)
  const paths: Partial<Record<(typeof pathNames)[number], string>> = {}
  for (const name of pathNames) {
    const path = proxy[name]
    if (typeof path === 'string' && !isBlank(path) && !/[\0\r\n]/.test(path))
      paths[name] = resolve(folder, path)
  }
  return paths
}

export interface NamedFiles {
  readonly redirectToken: Secret | undefined
  /** A problem for each unusable file. None shows the contents. */
  readonly problems: readonly ConfigProblem[]
}

/** Reads the token. If `value` has an HTTPS address, also checks the certificate and its key. */
export async function readNamedFiles(value: unknown, paths: NamedPaths): Promise<NamedFiles> {
  const problems: ConfigProblem[] = []
  let redirectToken: Secret | undefined
  const tokenFile = paths['redirect-token-file']
  try {
    redirectToken = await readSecret({ file: tokenFile, environment: undefined, noun: 'redirect token' })
  } catch (error) {
    problems.push({ path: ['proxy', 'redirect-token-file'], message: messageOf(error) })
  }
  if (!isBlank(proxyOf(value)['https_address'])) {
    problems.push(...(await certificateProblems({ certFile: paths.cert_file, keyFile: paths.key_file })))
  }
  return { redirectToken, problems }
}

/** Returns a problem for each unusable file. Files that are not named are not checked. */
async function certificateProblems({
  certFile,
  keyFile,
}: Readonly<Record<keyof CertificateFiles, string | undefined>>): Promise<ConfigProblem[]> {
  const unread: ConfigProblem[] = []
  for (const [name, file] of [['cert_file', certFile] as const, ['key_file', keyFile] as const]) {
    try {
      if (file !== undefined) await readPem(file)
    } catch (error) {
      unread.push({ path: ['proxy', name], message: messageOf(error) })
    }
  }
  if (unread.length > 0 || certFile === undefined || keyFile === undefined) return unread
  try {
    await readCertificate({ certFile, keyFile })
    return []
  } catch (error) {
    return [{ path: ['proxy', 'cert_file'], message: messageOf(error) }]
  }
}
