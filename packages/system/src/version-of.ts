import { createRequire } from 'node:module'

/**
 * The version of a package, also inside of a bundle. `moduleUrl` is `import.meta.url` of one of its modules. 'unknown' if that was
 * bundled into another package.
 */
export function versionOf(packageName: string, moduleUrl: string): string {
  try {
    const manifest = createRequire(moduleUrl)(`${packageName}/package.json`) as { version: string }
    return manifest.version
  } catch {
    return 'unknown'
  }
}
