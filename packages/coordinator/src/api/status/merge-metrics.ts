/**
 * Joins responses in the text format of Prometheus, as Prometheus's client writes it. The format allows each metric only once, so the series that
 * several stores have of it go under one heading.
 */
export function mergeMetrics(texts: readonly string[]): string {
  const linesByHelp = new Map<string, string[]>()
  for (const metric of texts.flatMap((text) => text.split(/^(?=# HELP )/m))) {
    const [help, type = '', ...series] = metric.split('\n').filter((line) => line !== '')
    if (help !== undefined) linesByHelp.set(help, [...(linesByHelp.get(help) ?? [help, type]), ...series])
  }
  return [...linesByHelp.values()].map((lines) => `${lines.join('\n')}\n`).join('\n')
}
