// In place of node:fs/promises. The daemons only check their directories, and small uploads stay in memory.
export * from 'fs/promises'

export const mkdir = async (): Promise<void> => undefined
export const unlink = mkdir
export const chmod = mkdir
export const readdir = async (): Promise<string[]> => []
export const stat = async () => ({ mode: 0o700, uid: 0, isDirectory: () => true })
export const statfs = async () => ({ type: 0, bavail: 2 ** 24, blocks: 2 ** 24, bsize: 4_096 })
export const open = async () => ({ close: mkdir })

// oxlint-disable-next-line import/no-default-export -- The product imports the module in both ways.
export default { mkdir, chmod, stat }
