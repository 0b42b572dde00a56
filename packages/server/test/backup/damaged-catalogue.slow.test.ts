import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { indexesOf, readManifest } from '../../src/backup/manifest.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import { Machine, serve } from './machine.js'

test('a rewind that meets a damaged catalogue while it writes has one plan, and counts every object', async () => {
  const machine = new Machine()
  const { target } = machine
  const { send } = await serve({ directory: machine.directory })
  const [, uploadId] = /<UploadId>([^<]*)/.exec((await send('POST', 'film?uploads')).text) ?? []
  const { etag } = await send('PUT', `film?partNumber=1&uploadId=${uploadId}`, 'film'.repeat(400_000))
  const part = `<Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part>`
  await send(
    'POST',
    `film?uploadId=${uploadId}`,
    `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`,
  )
  // The names fill two blocks. The part is in another volume, whose catalogue is first read after the plan.
  await Promise.all(Array.from({ length: 260 }, (_, at) => send('PUT', `cat-${at}`, 'cat')))
  await machine.backUp()
  const { contents } = (await readManifest(directoryFiles(target)))!
  for (const { sha256, deletionsBytes = 0 } of indexesOf(contents)) {
    const path = join(target, 'segments', sha256.slice(0, 2), sha256)
    const bytes = readFileSync(path)
    writeFileSync(path, bytes.fill(0, bytes.length - deletionsBytes - 20))
  }

  const { directory } = new Machine()
  const other = await serve({ directory })
  const args = ['photos', '--to', 'now', '--from-backup', target, '--file', directory, '--yes']
  const { code, stdout, stderr } = await runHosted('backpack', ['rewind', ...args])
  expect([code, stderr]).toEqual([0, 'The backup lacks a part of its catalogue, so its segments are read.\n'])
  expect(stdout.match(/The source is the backup/g)).toHaveLength(1)
  expect(stdout).toMatch(/ 261 restored [^]*Rewound photos: 261 restored/)
  expect((await other.send('GET', 'film')).text).toHaveLength(1_600_000)
})
