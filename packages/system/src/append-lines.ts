import type { FileHandle } from 'node:fs/promises'

const newline = Buffer.from('\n')

/** For a log that is open for reading and appending. A kill or a full disk may have cut its last line, which must not spoil the next. */
export async function appendLines(file: FileHandle, lines: Buffer): Promise<void> {
  const { size } = await file.stat()
  const isCut = size > 0 && !(await file.read(Buffer.alloc(1), 0, 1, size - 1)).buffer.equals(newline)
  await file.appendFile(isCut ? Buffer.concat([newline, lines]) : lines)
}
