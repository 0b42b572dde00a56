import { freePort } from '@backpack/test-cluster/servers/free-port'
import { findProgram } from '../../setup/commands.mjs'
import type { Reader } from './reader.js'

export const minioSecret = 'the-secret-of-app'

/** Needs the tag `minio`. It replaces `minio:9000` in the commands of the page. Returns its URL. */
export async function startMinio(reader: Reader): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`
  const settings = 'MINIO_BROWSER=off MINIO_UPDATE=off MINIO_CALLHOME_ENABLE=off'
  const key = `MINIO_ROOT_USER=app MINIO_ROOT_PASSWORD=${minioSecret}`
  const minio = reader.launch(
    `env ${settings} ${key} '${findProgram('minio')}' server --address ${address} ./minio`,
  )
  const isReady = () =>
    fetch(`http://${address}/minio/health/cluster`).then(
      ({ ok }) => ok,
      () => false,
    )
  await minio.serves('MinIO', isReady)
  reader.here.set('minio:9000', address)
  return `http://${address}`
}
