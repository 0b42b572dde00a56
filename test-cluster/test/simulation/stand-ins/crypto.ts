// In place of node:crypto. Only imports with the prefix `node:` are replaced.
import { scheduler } from '../runtime/scheduler.js'

export * from 'crypto'

export function randomBytes(lengthBytes: number): Buffer {
  return scheduler?.current.random.bytes(lengthBytes) ?? Buffer.alloc(lengthBytes)
}

export function randomInt(first: number, end?: number): number {
  const { random } = scheduler.current
  return end === undefined ? random.between(0, first - 1) : random.between(first, end - 1)
}

export function randomUUID(): string {
  return randomBytes(15)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-')
}
