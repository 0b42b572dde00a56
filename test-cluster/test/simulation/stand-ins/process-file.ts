// In place of the lock of a local queue. Only one simulated process opens that queue.
export * from '../../../../packages/system/src/process-file.js'

export const ProcessLock = { take: async () => ({ release: async (): Promise<void> => undefined }) }
