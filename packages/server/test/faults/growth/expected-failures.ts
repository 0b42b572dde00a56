// The tasks that are known to grow more than the table allows. The test fails when one of them no longer does, so remove it with its cure.

/** A start reads every photo to build the name index. */
const slowStarts: string[] = ['backpack start: a start without a name index does not read each photo']

export const expectedFailures: ReadonlySet<string> = new Set(slowStarts)
