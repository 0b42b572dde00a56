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
