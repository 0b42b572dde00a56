import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'
import { keyVariables } from './started.js'

test('what a restart has ended is reported until it is back, or the owner accepts its end', async () => {
  const [folder, target] = [temporaryDirectory(), temporaryDirectory()]
  const config = join(folder, 'images.yaml')
  writeFileSync(join(folder, 'logo.jpg'), await jpegOf(20, 20))
  writeFileSync(config, 'marks: { logo: { file: logo.jpg } }')
  const { alertUrl } = await webhookReceiver()
  const server = new TestServer({ env: keyVariables })
  const reported = async () =>
    (await server.status()).alarms.flatMap(({ code, message }) =>
      ['OPTIONS_DROPPED', 'MARK_MISSING'].includes(code) ? message : [],
    )
  await server.start('--backup-to', target, '--alert-url', alertUrl, '--images-config', config)
  await server.run('bucket', 'variants', 'photos', '--widths', '40', '--mark', 'logo')
  expect(await reported()).toEqual([])

  await server.restart()
  const ofMark = 'The public variants of bucket photos fail, because the server has no watermark logo'
  await expect
    .poll(reported)
    .toEqual([
      expect.stringContaining(`had --backup-to ${target}, --alert-url, --images-config ${config}`),
      ofMark,
    ])
  await expect
    .poll(async () =>
      (await server.attempt('doctor', server.directory, '--json')).stdout.match(
        /A restart has ended|has no watermark/g,
      ),
    )
    .toHaveLength(2)

  await server.stop()
  await server.start('--alert-url', alertUrl)
  await expect
    .poll(reported)
    .toEqual([expect.stringContaining('ended the nightly backup and the image settings'), ofMark])
  expect(await server.run('alarm', 'dismiss', 'OPTIONS_DROPPED')).toContain(
    'without --backup-to, --images-config.',
  )
  await expect.poll(reported).toEqual([ofMark])
  expect(await server.attempt('alarm', 'dismiss', 'OPTIONS_DROPPED')).toMatchObject({ code: 1 })
})
