import type { ListOptions, Store } from '../../src/index.js'

/** All pages; folders end with their delimiter. */
export async function namesIn(store: Store, options: ListOptions = {}): Promise<string[]> {
  const names: string[] = []
  while (true) {
    const page = await store.list({ limit: 100, ...options, after: names.at(-1) })
    names.push(...page.map((entry) => ('prefix' in entry ? entry.prefix : entry.name)))
    if (page.length < (options.limit ?? 100)) return names
  }
}
