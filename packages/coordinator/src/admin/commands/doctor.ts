import { clusterSecretOption, type Command, jsonOption, redisAccessOptions } from '@backpack/command-line'

export const doctorCommand: Command = {
  usage: 'doctor',
  describe: 'Say what could cost photos, with remedies',
  options: { ...clusterSecretOption, ...redisAccessOptions, ...jsonOption },
  examples: [
    [
      '$0 doctor --zookeeper one:2181',
      'Model, copies, write access, daemons, stores, clocks, ZooKeeper and Redis',
    ],
    ['$0 doctor --json', 'One JSON object, for scripts'],
  ],
  epilogue:
    'Exit code 0: nothing failed; there may be warnings. 1: something did.\nIt changes nothing. What happens now is in status.',
  load: async () => (await import('../run/doctor.js')).runDoctor,
}
