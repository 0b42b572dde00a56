import type { Work } from '@backpack/command-line'
import { importPackage } from '@backpack/system'

interface ServerModule {
  loadCommand(name: string): Promise<Work>
}

/** Loads a command whose code is in @backpack/coordinator. Throws PACKAGE_MISSING. */
export async function loadServerCommand(name: string): Promise<Work> {
  const from = ['store', import.meta.url] as const
  return (await importPackage<ServerModule>({ from, name: 'coordinator', entry: 'server' })).loadCommand(name)
}
