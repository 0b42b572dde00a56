// In place of the log and the lock of a local queue. The simulated queue is never killed, so it needs neither.
const nothing = async (): Promise<void> => undefined

export const TaskLog = { open: async () => ({ append: nothing, purge: nothing, close: nothing }) }
export const DirectoryLock = { take: async () => ({ release: nothing }) }
export const readRecordsIn = nothing
