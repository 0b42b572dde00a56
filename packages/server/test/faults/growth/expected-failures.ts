// The tasks that are known to grow more than the table allows. The test fails when one of them no longer does, so remove it with its cure.

/** A start repeats its passes over the index logs, and reads every photo to build the name index. */
const slowStarts: string[] = [
  'backpack start: a restart reads the index logs at most five times',
  'backpack start: a start without a name index does not read each photo',
]

export const expectedFailures: ReadonlySet<string> = new Set(slowStarts)
