// In place of node:os.
import { scheduler } from '../runtime/scheduler.js'

export * from 'os'

export const hostname = (): string =>
  scheduler ? `${scheduler.current.name}-${scheduler.current.pid}` : 'none'
export const cpus = (): never[] => []

// oxlint-disable-next-line import/no-default-export -- The product imports the module in both ways.
export default { uptime: (): number => scheduler.nowMs / 1_000 }
