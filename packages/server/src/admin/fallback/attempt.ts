/** Why a command for a single store may have been meant for a server. */
export interface Clue {
  /** `no store`: the command line names no store, and none listens at the default URL. */
  readonly kind: 'directory' | 'bucket' | 'S3 port' | 'no store'
  /** The path or URL that the command has tried. */
  readonly text: string
}

/** What the user has tried. */
export interface Attempt {
  readonly command: string
  readonly clue: Clue
  /** The parsed command line. */
  readonly given: Readonly<
    Record<string, unknown> &
      Partial<Record<'directory' | 'file' | 'url' | 'name' | 'source' | 'target' | 'output', string>> & {
        files?: readonly string[]
      }
  >
  /** The options that an advised command repeats, such as --dry-run. */
  readonly options: readonly string[]
  /** The message of the command's error, which has not been printed. */
  readonly failure?: string | undefined
}
