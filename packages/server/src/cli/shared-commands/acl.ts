import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const aclCommand: SharedCommand = {
  usage: 'acl <objects>',
  describe: 'Show or change which objects are public',
  positionals: { objects: { type: 'string', describe: 'BUCKET, BUCKET/FOLDER/ or BUCKET/NAME' } },
  options: {
    public: { type: 'boolean', default: false, describe: 'Let anybody read the objects and their variants' },
    private: { type: 'boolean', default: false, describe: 'Require a key or a signed link for them' },
    yes: {
      type: 'boolean',
      default: false,
      describe: 'Change a folder or a bucket; by default, only show the plan',
    },
    names: {
      type: 'string',
      describe:
        'A file with one name on each line, or the output of --json, or a JSON array; - is standard input',
    },
    ...redisAccessOptions,
    ...jsonOption,
  },
  optionGroups: { 'What to change': ['public', 'private', 'yes', 'names'] },
  examples: [
    ['$0 acl photos', 'List the public objects'],
    ['$0 acl photos/cat.jpg --private', 'Withdraw one photo'],
    ['$0 acl photos/shop/ --public --yes', 'Publish the objects that are in a folder now'],
    ['$0 acl photos --names replaced.ndjson --public', 'Publish what a rewind has left private'],
  ],
  epilogue: [
    'The bucket needs object ACLs, which `bucket object-acls` turns on. Each change stores the object again. You can interrupt the command and repeat it.',
    '',
    'With --json, each object is one line, which --names can read. Exit code 1: some objects failed and the rest were done, or the command stopped with an error.',
  ].join('\n'),
}
