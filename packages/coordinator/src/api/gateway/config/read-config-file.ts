// Reads a configuration in YAML, which includes JSON. Also reads the files that it names, so that whatever is accepted
// works.
import { dirname } from 'node:path'
import { configError, parseConfigText, problemsIn, readConfigText } from '../../common/config-text.js'
import type { ConfigProblem } from '../../common/schema-problems.js'
import { type GatewayConfig, type ParsedConfig, parseGatewayConfig } from './gateway-config.js'
import { type NamedPaths, pathsIn, readNamedFiles } from './named-files.js'
import { isBlank, proxyOf } from './section.js'

export interface ReadConfig {
  readonly config: GatewayConfig
  /** Known names that have no effect here. */
  readonly inert: readonly string[]
}

export interface ReadOptions {
  /** The files to read: all that the configuration names, or fewer. */
  readonly paths: NamedPaths
  /** Relative paths start here. */
  readonly folder: string
  /** Whether a configuration without an address is refused. */
  readonly addressNeeded: boolean
  /** Problems that were found before. */
  readonly problems: readonly ConfigProblem[]
}

/** Checks a configuration and reads the token and the certificate it names. Throws INVALID_OPTIONS with every problem. */
export async function readConfig(
  value: unknown,
  { paths, folder, addressNeeded, problems: known }: ReadOptions,
): Promise<ReadConfig> {
  const { redirectToken, problems: ofFiles } = await readNamedFiles(value, paths)
  const { address, https_address: httpsAddress } = proxyOf(value)
  const isMissing = addressNeeded && isBlank(address) && isBlank(httpsAddress)
  const missing = { path: ['proxy', 'address'], message: 'is required, unless https_address is set' }
  const others = isMissing ? [...ofFiles, missing] : ofFiles
  let parsed: ParsedConfig
  try {
    parsed = parseGatewayConfig(value, folder)
  } catch (error) {
    throw configError([...known, ...problemsIn(error), ...others], { cause: error })
  }
  if (known.length + others.length > 0) throw configError([...known, ...others])
  const { config, inert } = parsed
  return { config: Object.freeze({ ...config, redirectToken: redirectToken ?? config.redirectToken }), inert }
}

/** Like readConfig(), for a file. The returned text shows whether the file has changed. */
export async function readConfigFile(
  file: string,
  { addressNeeded = false }: { readonly addressNeeded?: boolean } = {},
): Promise<ReadConfig & { readonly text: string; readonly warnings: readonly string[] }> {
  const text = await readConfigText(file)
  const { value, problems, warnings, locate } = parseConfigText(text, file)
  const folder = dirname(file)
  const paths = pathsIn(value, folder)
  try {
    return { ...(await readConfig(value, { paths, folder, addressNeeded, problems })), text, warnings }
  } catch (cause) {
    throw configError(problemsIn(cause).map(locate), { file, cause })
  }
}
