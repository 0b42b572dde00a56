/** A listener of a coordinator in addition to the API of 2013. */
export interface Gateway {
  /** `gateway 1`, with the number of its coordinator. */
  readonly name: string
  readonly port: number
  /** Without a trailing slash. */
  readonly url: string
  /** A JSON file. The coordinator reads it again when it changes. */
  readonly configPath: string
}
