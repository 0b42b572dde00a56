// A real nginx with a generated configuration; stopped when the test ends.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { generateNginx } from '../../../src/admin/nginx/generate-nginx.js'
import type { NginxOptions } from '../../../src/admin/nginx/nginx-options.js'
import { nginxOptions, snapshotOf } from './snapshots.js'

export async function startTier(
  options: Partial<NginxOptions>,
  snapshot: Pick<ClusterSnapshot, 'shards'> = snapshotOf({}),
  edit: (text: string) => string = (text) => text,
): Promise<NginxProcess> {
  const nginx = await NginxProcess.start(({ directory, port }) => {
    const place = {
      listen: [`127.0.0.1:${port}`],
      workDirectory: directory,
      cacheDirectory: join(directory, 'cache'),
    }
    return edit(generateNginx(snapshot, nginxOptions({ ...place, ...options })).text)
  })
  onTestFinished(() => nginx.close())
  return nginx
}
