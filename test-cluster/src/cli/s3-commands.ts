// The bucket of `npm run cluster`, and the commands to try it.
import type { TestCluster } from '../cluster/test-cluster.js'
import { until } from '../helpers/until.js'
import { photoPath } from './describe-cluster.js'

const bucket = 'photos'

/** Creates an open bucket over all shards and starts an image server. Resolves with sample commands once all coordinators serve it. */
export async function prepareS3Commands(cluster: TestCluster): Promise<string[]> {
  await cluster.admin('bucket', 'add', bucket)
  const urls = [...cluster.s3Urls.values()].map((url) => `${url}/${bucket}`)
  for (const url of urls)
    await until(async () => (await fetch(url, { method: 'HEAD' })).ok, `${url} is served`)
  const images = await cluster.addImageServer()
  return [
    `curl -T ${photoPath} ${urls[0]}/fish.jpg`,
    `curl -I ${urls.at(-1)}/fish.jpg`,
    `curl -I '${images.url}/${bucket}/fish.jpg?w=100'`,
  ]
}
