// What a configuration that came over HTTP may change. Its sender administers the photos, not necessarily this machine.
// Paths therefore stay as they are: otherwise a token would be enough to read any file that the daemon can read. Pure
// functions.
import { secretMask } from '@backpack/protocol'
import { describeConfig, type GatewayConfig } from './gateway-config.js'
import type { NamedPaths } from './named-files.js'
import { isBlank, isSection, type Section } from './section.js'

/** If these are missing or empty, they keep their values, so that the gateway continues to listen and to serve its files. */
const retainedNames = ['address', 'https_address', 'cert_file', 'key_file', 'root'] as const

/**
 * Adds the current values that are missing. The redirect token counts as missing if it is masked, as /proxy_stat shows it.
 * The caller checks the result, even if `value` is not a map.
 */
export function completeReplacement(value: unknown, current: GatewayConfig): unknown {
  if (!isSection(value) || !isSection(value['proxy'])) return value
  const now = (describeConfig(current) as { readonly proxy: Section }).proxy
  const proxy: Record<string, unknown> = { ...value['proxy'] }
  for (const name of retainedNames) if (isBlank(proxy[name])) proxy[name] = now[name]
  const token = proxy['redirect-token']
  if (isBlank(proxy['redirect-token-file']) && (isBlank(token) || token === secretMask)) {
    const { redirectTokenFile, redirectToken } = current
    if (redirectTokenFile === undefined) proxy['redirect-token'] = redirectToken?.revealAll() ?? ''
    else Object.assign(proxy, { 'redirect-token': '', 'redirect-token-file': redirectTokenFile })
  } else if (token === secretMask) proxy['redirect-token'] = ''
  return { ...value, proxy }
}

/** The paths of `next` that are already in use, and a line for each other path. */
export function pathsInUse(
  next: NamedPaths,
  current: GatewayConfig,
): { readonly paths: NamedPaths; readonly problems: readonly string[] } {
  const present = {
    cert_file: current.certFile,
    key_file: current.keyFile,
    'redirect-token-file': current.redirectTokenFile,
    root: current.root,
  }
  const names = Object.keys(present) as (keyof typeof present)[]
  const foreign = names.filter((name) => next[name] !== undefined && next[name] !== present[name])
  return {
    paths: Object.fromEntries(
      Object.entries(next).filter(([name]) => !foreign.some((each) => each === name)),
    ),
    problems: foreign.map((name) => `proxy.${name}: can be changed in the file only`),
  }
}
