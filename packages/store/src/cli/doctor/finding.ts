/** The result of one check of a directory and its machine. */
export interface Finding {
  /** A short, stable name, such as `sync` or `open files`. */
  readonly check: string
  readonly state: 'ok' | 'warn' | 'fail'
  readonly says: string
  /** What to do about it. */
  readonly remedy?: string | undefined
}
