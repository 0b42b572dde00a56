/** How an import or an origin reads its source. */
export interface SourceOptions {
  /** It is put before every name without any change. */
  readonly prefix?: string | undefined
  /** Reads what links lead to, also outside of the root. */
  readonly followLinks?: boolean | undefined
  /** The encoding of names that are not UTF-8. Without it they are refused. */
  readonly nameEncoding?: string | undefined
  /** Skips hidden and system files. Default: it skips those that are not in the list of an export. */
  readonly excludeHidden?: boolean | undefined
  /** Takes the hidden files that are images, in spite of `excludeHidden`. */
  readonly hiddenImages?: boolean | undefined
  /** How paths are made from names. Without it they are the same. */
  readonly layout?: 'rails' | undefined
  /** Takes the ACL `public-read` along, from S3 or from an export. */
  readonly acls?: boolean | undefined
  /** Gives every object the ACL `public-read`. */
  readonly public?: boolean | undefined
  /** Only for S3: never takes an ETag for an MD5 that a download must have. */
  readonly ignoreEtags?: boolean | undefined
}
