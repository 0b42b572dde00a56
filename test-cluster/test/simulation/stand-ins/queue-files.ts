// In place of the log of a local queue. The simulated queue is never killed, so it needs none.
const nothing = async (): Promise<void> => undefined

export const TaskLog = { open: async () => ({ append: nothing, purge: nothing, close: nothing }) }
export const readRecordsIn = nothing
