// Which share of the HTTPS requests of real clients takes the fast path. Each uploads 20 objects, and reads them in several ways.
// @module-tag boto3
// @module-tag chromium
// @module-tag curl
// @module-tag openssl
// @module-tag rclone
// @module-tag s3-clients
import { openBrowser } from '@backpack/test-cluster/browser'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { findProgram } from '../../setup/commands.mjs'
import { python, pythonPackages, s3ClientsFolder } from '../../setup/programs.mjs'

const [accessKey, secretKey] = ['app', 'the-secret-of-the-app']

const sdk = `
import * as sdk from '@aws-sdk/client-s3'
import fs from 'node:fs'
const s3 = new sdk.S3({ endpoint: process.env.URL, forcePathStyle: true })
for (const [at, Key] of fs.readdirSync(process.env.FILES).entries()) {
  const [object, path] = [{ Bucket: 'photos', Key }, process.env.FILES + '/' + Key]
  await s3.putObject({ ...object, Body: at % 2 ? fs.readFileSync(path) : fs.createReadStream(path) })
  await s3.headObject(object)
  const data = await (await s3.getObject(object)).Body.transformToByteArray()
  if (!fs.readFileSync(path).equals(data)) throw new Error(Key)
  await s3.listObjectsV2({ Bucket: 'photos' })
  await s3.deleteObject(object)
}`

const boto3 = `
import boto3, os
s3 = boto3.client('s3', endpoint_url=os.environ['URL'])
for key in os.listdir(os.environ['FILES']):
    path = os.path.join(os.environ['FILES'], key)
    s3.upload_file(path, 'photos', key)
    s3.head_object(Bucket='photos', Key=key)
    assert s3.get_object(Bucket='photos', Key=key)['Body'].read() == open(path, 'rb').read()
    s3.list_objects_v2(Bucket='photos')
    s3.delete_object(Bucket='photos', Key=key)`

test('real clients use the fast path over HTTPS', async () => {
  const home = temporaryDirectory()
  const files = join(home, 'files')
  mkdirSync(files)
  const names = Array.from({ length: 20 }, (_, at) => `${at}.jpg`)
  for (const [at, name] of names.entries())
    writeFileSync(join(files, name), randomBytes([20e3, 200e3, 3e6][at % 3]!))
  const { certFile, keyFile } = makeCertificate(home, 'site')
  const options = ['--port', '0', '--public-read', '--tls-cert', certFile, '--tls-key', keyFile]
  const server = startCommand('backpack', ['start', join(home, 'data'), ...options], {
    env: { BACKPACK_ACCESS_KEY: accessKey, BACKPACK_SECRET_KEY: secretKey },
  })
  const [, url = ''] = await server.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  const env = {
    ...{ HOME: home, URL: url, FILES: files, PYTHONPATH: pythonPackages, NODE_EXTRA_CA_CERTS: certFile },
    ...{ AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey, AWS_REGION: 'us-east-1' },
    AWS_EC2_METADATA_DISABLED: 'true',
  }
  const run = (program: string, args: string[], more = {}) =>
    promisify(execFile)(program, args, { env: { ...env, ...more }, cwd: s3ClientsFolder, timeout: 120_000 })
  const rclone = (...args: string[]) =>
    run(
      findProgram('rclone')!,
      [...args, '--ca-cert', certFile, '--s3-provider', 'Other', '--s3-endpoint', url],
      {
        RCLONE_S3_ACCESS_KEY_ID: accessKey,
        RCLONE_S3_SECRET_ACCESS_KEY: secretKey,
      },
    )
  let scrapes = 0
  async function counts() {
    const signing = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', `${accessKey}:${secretKey}`]
    const unsigned = ['-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD']
    const { stdout } = await run(findProgram('curl')!, [
      '-fsS',
      '--cacert',
      certFile,
      ...signing,
      ...unsigned,
      `${url}/-/metrics`,
    ])
    const sum = (name: string) =>
      [...stdout.matchAll(new RegExp(`^backpack_coordinator_${name}\\S* (\\d+)$`, 'gm'))].reduce(
        (total, [, count]) => total + Number(count),
        0,
      )
    return { fast: sum('fast_path_requests'), all: sum('requests_total') - scrapes++ }
  }
  const clients = {
    'AWS SDK': () => run(process.execPath, ['--input-type=module', '-e', sdk]),
    boto3: () => run(python, ['-c', boto3], { AWS_CA_BUNDLE: certFile }),
    async rclone() {
      await rclone('copy', files, ':s3:photos')
      await rclone('check', '--download', files, ':s3:photos')
    },
    async Chromium() {
      const browser = await openBrowser()
      const page = await browser.newPage({ ignoreHTTPSErrors: true })
      await page.setContent(names.map((name) => `<img src="${url}/photos/${name}">`).join(''))
      await page.goto(`${url}/photos/missing`)
      const revalidate = (each: string) =>
        fetch(each, { cache: 'no-cache' }).then((response) => response.blob())
      for (const name of [...names, ...names]) await page.evaluate(revalidate, `/photos/${name}`)
    },
  }
  for (const [name, use] of Object.entries(clients)) {
    const before = await counts()
    await use()
    const after = await counts()
    const [fast, all] = [after.fast - before.fast, after.all - before.all]
    console.log(`${name}: ${fast} of ${all} requests`)
    // On a busy machine, one late body moves a client's only connection to node:http.
    expect(fast, name).toBeGreaterThan(0)
    expect(fast, name).toBeLessThanOrEqual(all)
  }
})
