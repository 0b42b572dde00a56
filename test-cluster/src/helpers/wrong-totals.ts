/** The metrics in a Prometheus text that are cumulative but not typed as counters, or vice versa. */
export function wrongTotals(text: string): string[] {
  const families = [...text.matchAll(/^# HELP (backpack_\S+) (.*)\n# TYPE \S+ (\S+)$/gm)]
  return families.flatMap(([, name = '', help = '', type]) => {
    const isTotal = / since the start| by this process/.test(help) || name.endsWith('_total')
    return isTotal === (type === 'counter') || type === 'histogram' ? [] : [name]
  })
}
