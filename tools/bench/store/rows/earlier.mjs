// PUT, overwrite and GET, compared with another checkout. It shows what new features cost those who do not use them. It is small
// whatever --blobs says: at most 700 MB on disk.
import { join } from 'node:path'
import { workspaceRoot } from '../../../setup/commands.mjs'
import { fillOverHttp, readOverHttp, spotCheck } from '../load/fill.mjs'
import { interleave } from '../measure/interleave.mjs'
import { measureCpu } from '../measure/run-load.mjs'
import { compare } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { range, repeat } from '../../lists.mjs'
import { withScope } from '../../scope.mjs'
/** @import { Context, Measure, Scope } from '../../types.js' */

const blobsMax = 15_000
const readsEach = 4

/** @type {Measure} */
export async function measureAgainstEarlier(context) {
  if (context.earlier === undefined) {
    context.say('  --earlier names no checkout to compare with')
    return []
  }
  const runs = await interleave({ ours: workspaceRoot, theirs: context.earlier }, context, (root) =>
    withScope((scope) => measureProcess(context, root, scope)),
  )
  /** @param {string} work @param {'putUs' | 'overwriteUs' | 'getUs'} field */
  const line = (work, field, most = 1.03) => {
    const heading = {
      key: 'earlier',
      work: `${work}, CPU per request`,
      unit: 'µs CPU',
      field,
      goal: { most },
    }
    return compare(heading, runs, 'the other checkout', ['a new process for each run'])
  }
  return [line('PUT', 'putUs', 0.8), line('PUT over another blob', 'overwriteUs'), line('hot GET', 'getUs')]
}

/** @param {Context} context @param {string} root @param {Scope} scope */
async function measureProcess({ work, pool, blobs }, root, scope) {
  const data = scope.directory(join(work, 'earlier'))
  const server = await scope.use(startBackpack({ data, durability: 'os', root }))
  const stored = { port: server.port, pool, count: Math.min(blobs, blobsMax) }
  const fill = () => measureCpu(server, () => fillOverHttp(stored).then(() => stored.count))
  const read = () => readOverHttp(server.port, range(stored.count))
  const [put, overwrite] = [await fill(), await fill()]
  await repeat(2, read)
  const get = await measureCpu(server, () => repeat(readsEach, read).then(() => stored.count * readsEach))
  await spotCheck(stored)
  return { putUs: put.cpuUs, overwriteUs: overwrite.cpuUs, getUs: get.cpuUs }
}
