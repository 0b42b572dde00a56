// The process behind startLockHolder().
import { DirectoryLock } from '../../src/engine/disk/directory-lock.js'

await DirectoryLock.take(process.argv[2]!)
process.stdin.on('end', () => process.exit()).resume()
process.stdout.write('held\n')
