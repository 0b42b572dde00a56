/** The answer to one question about a directory and its machine. */
export interface Finding {
  /** A short name that stays the same, such as `sync` or `open files`. */
  readonly check: string
  readonly state: 'ok' | 'warn' | 'fail'
  readonly says: string
  /** What to do about it. */
  readonly remedy?: string | undefined
}
