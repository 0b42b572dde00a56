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
