// The options that the commands share. They are apart from their schemas, so that the help loads nothing more.

/** For commands that read a directory tree. */
export const treeOptions = {
  prefix: { type: 'string', describe: 'Prepend this prefix to every name, such as photos/' },
  'follow-links': {
    type: 'boolean',
    default: false,
    describe: 'Follow symbolic links, even those that point outside the source directory',
  },
  'exclude-hidden': {
    type: 'boolean',
    describe:
      'Leave out hidden and system files, such as .env and .git/; default: yes, unless an export has written them',
  },
  'hidden-images': {
    type: 'boolean',
    describe: 'Take the hidden files that are images, although hidden files are left out',
  },
  layout: {
    type: 'string',
    describe: '`rails`: the directory is that of Active Storage, which has the key abcdef in ab/cd/abcdef',
  },
  'name-encoding': {
    type: 'string',
    describe: 'The encoding of file names that are not UTF-8: latin1, cp850 (ZIP), shift_jis, gb18030, …',
  },
} as const

/** For commands that read a directory tree or an S3 bucket. */
export const sourceOptions = {
  ...treeOptions,
  acls: {
    type: 'boolean',
    describe: 'Keep public objects public, from s3:// or an export; the bucket needs `bucket object-acls`',
  },
  public: {
    type: 'boolean',
    describe: 'Make every object public on arrival; the bucket needs `bucket object-acls`',
  },
  'ignore-etags': {
    type: 'boolean',
    default: false,
    describe: 'Do not treat the ETags of an s3:// source as MD5 checksums',
  },
} as const

/** For commands that store photos. */
export const metadataOptions = {
  header: {
    type: 'string',
    describe: "Store this header with every photo: 'Name: value'; can be repeated",
  },
  'expire-after': {
    type: 'string',
    describe: 'Expire every photo this long after it is stored (30m, 24h, 7d)',
  },
} as const
