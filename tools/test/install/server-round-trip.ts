// Uploads, lists, resizes and deletes a real photo with the AWS SDK, at `backpack start` and at startBackpack() of an installation.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { findTool } from '../../setup/workspace.mjs'
import { consumerOptions } from '../pack/consumer.js'
import type { UserProject } from './user-project.js'

/** A JPEG of 900 × 346 pixels. */
export const photo = join(workspaceRoot, 'packages/store/test/fixtures/images/animals/clown_loach_01.jpg')

const pictures = join(workspaceRoot, 'packages/images/test/fixtures/pictures/')

const key = { accessKeyId: 'app', secretAccessKey: 'the-secret-of-this-test' }

const imports = `
import { readFile } from 'node:fs/promises'
import { DeleteObjectCommand, GetObjectCommand, ListObjectsV2Command, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'`

/** Valid as JavaScript and as TypeScript. It needs `s3Config` and `Bucket`. */
const roundTrip = `
const s3 = new S3Client(s3Config)
const object = { Bucket, Key: 'fish/clown loach.jpg' }
const photo = await readFile(${JSON.stringify(photo)})
const list = async () => (await s3.send(new ListObjectsV2Command({ Bucket }))).Contents?.map(({ Key }) => Key) ?? []
await s3.send(new PutObjectCommand({ ...object, Body: photo, ContentType: 'image/jpeg' }))
const listed = await list()
const link = await getSignedUrl(s3, new GetObjectCommand(object))
const isEqual = photo.equals(Buffer.from(await (await fetch(link)).arrayBuffer()))
const png = Buffer.from(await (await fetch(link + '&w=450&fm=png')).arrayBuffer())
const unsigned = (await fetch(link.split('?')[0] + '?w=450')).status
const decoded = []
for (const name of ['phone.heic', 'photo.jxl', 'paint.bmp']) {
  await s3.send(new PutObjectCommand({ ...object, Body: await readFile(${JSON.stringify(pictures)} + name) }))
  decoded.push((await fetch(link + '&w=10')).status)
}
await s3.send(new DeleteObjectCommand(object))
const deleted = { listed: await list(), resized: (await fetch(link + '&w=450&fm=png')).status }
console.log(JSON.stringify({ listed, isEqual, pixels: [png.readUInt32BE(16), png.readUInt32BE(20)], unsigned, decoded, deleted }))`

const expected = {
  listed: ['fish/clown loach.jpg'],
  isEqual: true,
  pixels: [450, 173],
  decoded: [200, 200, 200],
  deleted: { listed: [], resized: 404 },
}

/** Runs `npx backpack start` with a key. */
export async function tryStartCommand(project: UserProject): Promise<void> {
  project.link('@aws-sdk')
  const variables = `BACKPACK_ACCESS_KEY=${key.accessKeyId} BACKPACK_SECRET_KEY=${key.secretAccessKey} BACKPACK_BUCKET=uploads`
  const { server, stop } = project.startTyped(`${variables} npx backpack start ./server-data --port 0`)
  const [, endpoint] = await server.printed(/^Serving \S+ at (http:\S+) /m)
  const s3Config = { endpoint, region: 'us-east-1', forcePathStyle: true, credentials: key }
  const module = `${imports}\nconst Bucket = 'uploads', s3Config = ${JSON.stringify(s3Config)}${roundTrip}`
  expect(JSON.parse(await project.runModule('sdk.mjs', module))).toEqual({ ...expected, unsigned: 403 })
  await stop()
}

/** Compiles a TypeScript program that imports startBackpack() from `specifier`, and runs it. */
export async function tryStartBackpack(project: UserProject, specifier: string): Promise<void> {
  project.link('@aws-sdk')
  project.link('@types/node')
  project.write(
    'app.ts',
    `${imports}
import { startBackpack } from '${specifier}'
await using backpack = await startBackpack()
// @ts-expect-error it is a string, and not \`any\`
backpack.s3Config.endpoint satisfies number
const { s3Config, bucket: Bucket } = backpack${roundTrip}`,
  )
  const options = [...consumerOptions.filter((option) => option !== '--noEmit'), '--skipLibCheck']
  const cwd = project.directory
  const { exitCode, stdout } = await runProgram(findTool('tsc'), [...options, 'app.ts'], { cwd })
  expect([exitCode, stdout]).toEqual([0, ''])
  // The process must end by itself, print nothing else, and remove its directory from the project's TMPDIR.
  expect(JSON.parse(await project.type('node app.js'))).toEqual({ ...expected, unsigned: 200 })
  expect(readdirSync(dirname(cwd)).filter((name) => name.startsWith('backpack-'))).toEqual([])
}
