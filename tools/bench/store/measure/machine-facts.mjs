// Describes the machine of the measurement.
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { cpus, release, totalmem } from 'node:os'
import { readDiskStats } from './disk.mjs'

/** @param {string} folder */
export function machineFacts(folder) {
  return {
    cores: cpus().length,
    cpu: cpus()[0]?.model ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    filesystem: fileSystemType(folder),
    device: readDiskStats(folder)?.device ?? 'none',
    node: process.version,
    nginx: firstLine('nginx', ['-v']),
    wrk: firstLine('wrk', ['-v']),
    redis: firstLine('redis-server', ['--version']),
    loadAverage: Number(readFileSync('/proc/loadavg', 'latin1').split(' ', 1)[0]),
  }
}

/** The type of its file system, such as `ext2/ext3` (as stat names ext4) or `tmpfs`. @param {string} folder */
export function fileSystemType(folder) {
  return execFileSync('stat', ['-f', '-c', '%T', folder], { encoding: 'utf8' }).trim()
}

/** @param {string} command @param {string[]} args */
function firstLine(command, args) {
  const { stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8' })
  if (error) return 'absent'
  const [line = ''] = `${stdout}${stderr}`.split('\n', 1)
  return line.replace(/ Copyright.*/, '').replace(/^nginx version: /, '')
}
