// Real file systems that are small enough to fill, and ones that can hang.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmdirSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { temporaryDirectory } from './temporary-directory.js'

/** Mounting takes root, and in some containers not even root may. Prints why not. */
export function canMount(): boolean {
  const path = mkdtempSync(join(tmpdir(), 'backpack-mount-'))
  const { status, stderr, error } = spawnSync('mount', mountArguments(path, '1m'))
  if (status === 0) spawnSync('umount', [path])
  else console.log(`no test on a real full disk: mounting is refused (${String(stderr ?? error).trim()})`)
  rmdirSync(path)
  return status === 0
}

/** Mounted until the test ends. Sizes are those of tmpfs: `32m`. */
export function mountSmallDisk(size: string): { readonly path: string; resize(size: string): void } {
  const path = temporaryDirectory()
  execFileSync('mount', mountArguments(path, size))
  onTestFinished(() => void spawnSync('umount', ['--lazy', path]))
  return { path, resize: (wanted) => void execFileSync('mount', ['-o', `remount,size=${wanted}`, path]) }
}

/** A file system on a loop device, mounted until the test ends. While it is frozen, every write to it waits, and reads work. */
export function mountFreezableDisk(): {
  readonly path: string
  freeze(): Promise<void>
  thaw(): Promise<void>
} {
  const [path, image] = [temporaryDirectory(), join(temporaryDirectory(), 'image')]
  execFileSync('mkfs.ext4', ['-q', '-i', '65536', '-J', 'size=4', image, '1g'])
  execFileSync('mount', ['-o', 'loop', image, path])
  onTestFinished(() => void spawnSync('umount', ['--lazy', path]))
  let thaw = () => Promise.resolve()
  const freeze = async () => {
    // A process that waits for a frozen disk cannot be killed. So another process thaws it, at the latest after five minutes.
    const script = 'mountpoint -q "$0" && fsfreeze -f "$0" && echo && { timeout 300 cat; fsfreeze -u "$0"; }'
    const keeper = spawn('sh', ['-c', script, path], { detached: true, stdio: ['pipe', 'pipe', 'inherit'] })
    const ended = once(keeper, 'close')
    thaw = async () => {
      keeper.stdin.destroy()
      await ended
    }
    onTestFinished(thaw)
    await Promise.race([once(keeper.stdout, 'data'), ended])
    if (keeper.exitCode !== null) throw new Error(`${path} cannot be frozen`)
  }
  return { path, freeze, thaw: () => thaw() }
}

/** Takes every free block, as another program would. Returns a function that frees them again. */
export function fillDisk(path: string): () => void {
  const file = join(path, 'fill')
  const fd = openSync(file, 'a')
  for (const sizeBytes of [1024 * 1024, 1024]) {
    const chunk = Buffer.alloc(sizeBytes)
    try {
      while (writeSync(fd, chunk) > 0);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
    }
  }
  closeSync(fd)
  return () => rmSync(file)
}

function mountArguments(path: string, size: string): string[] {
  return ['-t', 'tmpfs', '-o', `size=${size}`, 'backpack-test', path]
}
