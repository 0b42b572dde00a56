import * as fc from 'fast-check'
import { createDecipheriv, hash, hkdfSync } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import {
  BackupKey,
  ByteReader,
  chunkBytes,
  chunkCountOf,
  encryptedSizeOf,
  headerBytes,
  plainSizeOf,
} from '../../../src/backup/off-site/encryption.js'

const secret = Buffer.alloc(32, 7)
const key = new BackupKey(secret)
const seeded = { seed: 1, numRuns: 60 }
const sizes = fc
  .tuple(fc.nat(2), fc.constantFrom(0, 1, 100, chunkBytes - 1))
  .map(([chunks, rest]) => chunks * chunkBytes + rest)

async function encrypt(plain: Buffer): Promise<Buffer> {
  const open = () => [plain.subarray(0, 9), plain.subarray(9)]
  return buffer((await key.prepareUpload('a', { sizeBytes: plain.length, open })).open())
}

function decrypt(sealed: Buffer, path = 'a', using = key): Promise<Buffer> {
  const fileBytes = plainSizeOf(sealed.length)
  const [header, bytes] = [sealed.subarray(0, headerBytes), new ByteReader([sealed.subarray(headerBytes)])]
  return buffer(using.decrypt(path, { header, first: 0, count: chunkCountOf(fileBytes), fileBytes, bytes }))
}

test('a file decrypts only if it is whole and unchanged', async () => {
  await fc.assert(
    fc.property(sizes, fc.nat(), async (sizeBytes, position) => {
      const plain = Buffer.alloc(sizeBytes, 'photo')
      const sealed = await encrypt(plain)
      expect([sealed.length, (await decrypt(sealed)).equals(plain)]).toEqual([
        encryptedSizeOf(sizeBytes),
        true,
      ])
      for (const end of [position % sealed.length, headerBytes + chunkBytes + 16].filter(
        (each) => each < sealed.length,
      ))
        await expect(decrypt(sealed.subarray(0, end))).rejects.toThrow('cannot be decrypted')
      sealed[position % sealed.length]! ^= 1
      await expect(decrypt(sealed)).rejects.toThrow('cannot be decrypted')
    }),
    seeded,
  )
})

test('a file is bound to its path and its key, and differs each time', async () => {
  const sealed = await encrypt(Buffer.from('meow'))
  await expect(decrypt(sealed, 'b')).rejects.toMatchObject({ isOtherKey: false })
  await expect(decrypt(sealed, 'a', new BackupKey(Buffer.alloc(32)))).rejects.toMatchObject({
    isOtherKey: true,
  })
  expect((await encrypt(Buffer.from('meow'))).subarray(-20)).not.toEqual(sealed.subarray(-20))
})

test('an upload has the announced MD5, and never sends other bytes under the same nonce', async () => {
  const plain = Buffer.alloc(3 * chunkBytes)
  const { md5, open } = await key.prepareUpload('a', { sizeBytes: plain.length, open: () => [plain] })
  expect(hash('md5', await buffer(open()))).toBe(md5)
  plain[chunkBytes] = 1
  const sent: Buffer[] = []
  await expect(async () => {
    for await (const chunk of open()) sent.push(chunk)
  }).rejects.toThrow('has changed')
  expect(Buffer.concat(sent)).toHaveLength(encryptedSizeOf(chunkBytes))
})

test('the specification is enough to decrypt a file', async () => {
  const sealed = await encrypt(Buffer.from('meow'))
  const derive = (salt: Buffer, info: string) => Buffer.from(hkdfSync('sha256', secret, salt, info, 32))
  expect(sealed.subarray(0, 12)).toEqual(
    Buffer.concat([Buffer.from('BPE1'), derive(Buffer.alloc(0), 'backpack backup key id').subarray(0, 8)]),
  )
  const nonce = Buffer.from('000000000000000000000001', 'hex')
  const decipher = createDecipheriv(
    'aes-256-gcm',
    derive(sealed.subarray(12, 44), 'backpack backup file a'),
    nonce,
  )
  expect(decipher.setAuthTag(sealed.subarray(48)).update(sealed.subarray(44, 48)).toString()).toBe('meow')
  expect(decipher.final()).toHaveLength(0)
})
