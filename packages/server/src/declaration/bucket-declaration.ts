// The type of a declaration of buckets, as startBackpack() takes it. A file has the same under the key `buckets`.

/** A setting that is left out stays as it is. */
export interface BucketDeclaration {
  /** What anybody may read, but not list: all objects, none, or those in folders such as `shop/`. */
  readonly public?: boolean | readonly string[] | undefined
  /** The origins whose pages may send requests, such as `https://example.com`. */
  readonly cors?: readonly string[] | undefined
  /** The image types that uploads must have. False accepts any file. */
  readonly accept?: readonly string[] | AcceptDeclaration | false | undefined
  /** Keeps the originals private, and publishes the listed variants or none. False gives variants the access of their originals. */
  readonly variants?: VariantsDeclaration | 'signed-only' | false | undefined
  /** Up to 16 query strings such as `w=400`, which replace the presets of the server. False returns to those. */
  readonly presets?: readonly string[] | false | undefined
  /** How long caches may keep what is public, such as `1d`. False returns to the default. */
  readonly maxAge?: string | false | undefined
  readonly webhook?: WebhookDeclaration | undefined
  /** Bytes, or a size such as `500gb`. False removes the quota. */
  readonly quota?: number | string | false | undefined
}

export interface AcceptDeclaration {
  /** Such as `jpeg`. */
  readonly types: readonly string[]
  /** Bytes, or a size such as `20mb`. */
  readonly maxSize?: number | string | undefined
  readonly maxPixels?: number | undefined
}

export interface VariantsDeclaration {
  /** Query strings such as `w=200&h=200&fit=crop`, or names from the image configuration. */
  readonly sizes?: readonly string[] | undefined
  readonly widths?: readonly number[] | undefined
  readonly qualities?: readonly number[] | undefined
  /** Such as `16:9`. */
  readonly ratios?: readonly string[] | undefined
  /** Values of `crop`, such as `faces`. */
  readonly crops?: readonly string[] | undefined
  /** Whether videos have these variants too. Default: false. */
  readonly posters?: boolean | undefined
  /** Default: the whole bucket. */
  readonly folders?: readonly string[] | undefined
  /** The name of a watermark that public variants must have. False removes it. */
  readonly mark?: string | false | undefined
}

export interface WebhookDeclaration {
  readonly url: string
  /** The file with the secret that signs the events. It is created if it is missing. */
  readonly secretFile?: string | undefined
  /** A file with the value of the header `Authorization`. */
  readonly authorizationFile?: string | undefined
  /** Only objects whose keys begin and end with these cause events. */
  readonly prefix?: string | undefined
  readonly suffix?: string | undefined
  /** Default: both. */
  readonly kind?: 'created' | 'removed' | undefined
  /** Default: `s3`. */
  readonly format?: 's3' | 'minio' | undefined
}
