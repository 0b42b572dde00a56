// A command that only reads opens a stopped server without migrating it. What its replicator records must then have the former format.
import { parseJson } from '@backpack/system'
import { treePaths } from '../../znode-paths.js'

/** For a file of format 1 or 2. Without `keepsCopies`, the record of an epoch would count as a trace of 1.4.0: see judgeCopyRecord(). */
export function inFormerFormat(path: string, data: Buffer): Buffer {
  const record = path.startsWith(`${treePaths.lineage}/`) ? parseJson(data.toString()) : undefined
  return typeof record === 'object' ? Buffer.from(JSON.stringify({ ...record, keepsCopies: true })) : data
}
