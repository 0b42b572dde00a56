// The programs of docs/applications/s3-clients.md, and the backup of a bucket in docs/server/backup.md.
// @module-tag openssl
// @module-tag rclone
// @module-tag restic
// @module-tag s3-clients
// @module-tag s3cmd
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { Reader } from './reader.js'

test('rclone copies, checks, syncs, moves and purges', async () => {
  const reader = await Reader.start()
  await reader.follow('rclone')
  const rclone = (args: string) => reader.type(`rclone --retries 1 -v ${args} 2>&1`)
  reader.write('pictures/film.mp4', randomBytes(6_000_000))
  reader.write('pictures/cat.jpg', randomBytes(20_000))
  await reader.type('rm pictures/empty')
  const sync = async () =>
    (await rclone('sync pictures backpack:photos/2026 --s3-upload-cutoff 5M')).match(
      /(?<=: )(Copied|Deleted|Updated)/g,
    )
  expect((await sync())?.sort()).toEqual(['Copied', 'Copied', 'Deleted'])
  expect(await sync()).toBeNull()
  expect(await rclone('check pictures backpack:photos/2026')).toContain('3 matching files')
  expect(await rclone('move backpack:photos/2026 backpack:photos/old')).toContain('server-side')
  await rclone('check --download pictures backpack:photos/old')
  await rclone('purge backpack:photos/old')
  expect(await reader.type('rclone lsf -R backpack:photos')).toBe('')
})

test('rclone and s3cmd detect a change that keeps the size of a file', async () => {
  const reader = await Reader.start()
  await reader.follow('rclone')
  await reader.follow('s3cmd')
  const run = (command: string) => reader.type(`${command} 2>&1 || true`)
  const folders = 'pictures backpack:photos/2026 --retries 1 -v'
  const change = (text: string) => reader.write('pictures/note.txt', text)
  const stored = () => reader.type('rclone cat backpack:photos/2026/note.txt')
  change('one')
  await run(`rclone sync --checksum ${folders}`)
  expect(await run(`rclone check ${folders}`)).not.toContain('could not be checked')
  change('two')
  expect(await run(`rclone check ${folders}`)).toContain('1 differences found')
  await run(`rclone sync --checksum ${folders}`)
  expect(await stored()).toBe('two')
  change('six')
  const synced = await run('s3cmd sync pictures/ s3://photos/2026/')
  expect(synced.match(/^upload: \S+/gm)).toEqual(["upload: 'pictures/note.txt'"])
  change('ten')
  await run(`rclone move --checksum ${folders}`)
  expect(await stored()).toBe('ten')
})

test('s3cmd syncs, lists, uploads in parts, moves, downloads and deletes', async () => {
  const reader = await Reader.start()
  expect(await reader.follow('s3cmd')).toMatch(/DIR +s3:\/\/photos\/2026\/pets\//)
  reader.write('pictures/film.mp4', randomBytes(6_000_000))
  const synced = await reader.type('s3cmd sync --multipart-chunk-size-mb 5 pictures/ s3://photos/2026/')
  expect(synced.match(/^upload: \S+/gm)).toEqual(["upload: 'pictures/film.mp4'"])
  await reader.type('s3cmd mv --recursive s3://photos/2026/ s3://photos/old/')
  await reader.type('mkdir back && s3cmd get --recursive s3://photos/old/ back/ && diff -r pictures back')
  await reader.type('s3cmd del --recursive s3://photos/old/')
  expect(await reader.type('s3cmd ls s3://photos')).toBe('')
})

test('restic backs up into a bucket, checks and restores', async () => {
  const reader = await Reader.start()
  reader.write('pictures/film.mp4', randomBytes(3_000_000))
  expect(await reader.follow('restic')).toContain('no errors were found')
  await reader.type('diff -r pictures restored/pictures')
})

test('a bucket is restored from the backups of rclone and restic', async () => {
  const reader = await Reader.start()
  await reader.follow('rclone')
  for (const before of ['=', 'restored'])
    reader.here.set(`${before}/backup/`, `${before}${reader.home}/backup/`)
  await reader.type('mkdir /backup/')
  await reader.follow('Mirroring a bucket with rclone and restic', 'server/backup.md')
  await reader.type('rclone purge backpack:photos/2026 && rm -r /backup/bucket')
  await reader.follow('Restoring the mirror', 'server/backup.md')
  await reader.type('rclone check --download pictures backpack:photos/2026')
})
