// Photos with variants whose bytes identify their original, and helpers to inspect their files.
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, vi } from 'vitest'
import type { Store } from '../../src/index.js'
import { VariantRing } from '../../src/variants/variant-ring.js'
import type { VariantAddress } from '../../src/variants/variants.js'

export interface AddedVariant extends VariantAddress {
  readonly data: Buffer
}

/** Stores a photo and a variant of it. */
export async function addVariant(store: Store, name: string, bytes = 5_000): Promise<AddedVariant> {
  const { version } = await store.put(name, Buffer.from('photo'))
  const size = { name, version, key: 'w400', data: Buffer.alloc(bytes, `<${name} ${version}>`) }
  expect(await store.sizes.put(size, size.data)).toBe(true)
  return size
}

export async function addVariants(store: Store, count: number, bytes?: number): Promise<AddedVariant[]> {
  const sizes: AddedVariant[] = []
  for (let number = 0; number < count; number++) sizes.push(await addVariant(store, `${number}.jpg`, bytes))
  return sizes
}

export function namesOf(sizes: readonly AddedVariant[]): string[] {
  return sizes.map(({ name }) => name)
}

/** The names of the variants that are served, without renewing them. Fails if one has different bytes than were stored. */
export async function served(store: Store, sizes: readonly AddedVariant[]): Promise<string[]> {
  const names: string[] = []
  for (const size of sizes) {
    const renewals = vi.spyOn(VariantRing.prototype, 'wantsRenewal').mockReturnValue(false)
    const found = await store.sizes.open(size).finally(() => renewals.mockRestore())
    if (found === undefined) continue
    expect((await buffer(found.read())).equals(size.data), size.name).toBe(true)
    names.push(size.name)
  }
  return names
}

/** The names of the variants of which any file contains a fragment. */
export function onDisk(path: string, sizes: readonly AddedVariant[]): string[] {
  const bytes = Buffer.concat(sizeFiles(path).map((file) => readFileSync(file)))
  return namesOf(sizes.filter(({ name, version }) => bytes.includes(`<${name} ${version}>`)))
}

export function sizeFiles(path: string, ending = ''): string[] {
  const folder = join(path, 'sizes')
  const names = existsSync(folder) ? readdirSync(folder).sort() : []
  return names.filter((name) => name.endsWith(ending)).map((name) => join(folder, name))
}

export function bytesOfVariants(path: string): number {
  return sizeFiles(path).reduce(
    (sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0),
    0,
  )
}

export function flipBit(file: string, at: number): void {
  const bytes = readFileSync(file)
  bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << (at % 8)), at)
  writeFileSync(file, bytes, { flag: 'r+' })
}
