// The options that the commands share. They are apart from their schemas, so that the help loads nothing more.

/** For commands that import a directory tree. */
export const treeOptions = {
  prefix: { type: 'string', describe: 'Put this before every name, such as photos/' },
  'follow-links': {
    type: 'boolean',
    default: false,
    describe: 'Store what symbolic links lead to, also outside of the tree',
  },
  'name-encoding': {
    type: 'string',
    describe: 'How to read names that are not UTF-8: latin1, cp850 (ZIP), shift_jis, gb18030, …',
  },
} as const

/** For commands that store photos. */
export const metadataOptions = {
  header: {
    type: 'string',
    describe: "Keep this header with every photo: 'Name: value'; may be given again for others",
  },
  'expire-after': {
    type: 'string',
    describe: 'Every photo ends this long after it is stored (30m, 24h, 7d), and is gone then',
  },
} as const
