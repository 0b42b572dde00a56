// The metrics of the clients' traffic, for coordinators and image servers. Prometheus's client loads with this file.
import { MetricsRegistry } from '@backpack/http-server'
import { type Core, countNames, waitBoundsMs } from '../../core/index.js'
import { maySeeAllBuckets } from '../auth/bucket-rights.js'

/** In the text format of Prometheus. A reader who may not know the buckets gets only the totals. */
export async function renderTrafficMetrics(
  core: Core,
  { isAdmin }: { readonly isAdmin: boolean },
): Promise<string> {
  const registry = new MetricsRegistry('backpack_', { withProcess: false })
  const counters = {
    requests: registry.labelledTotal('bucket_requests_total', 'Requests of clients', 'bucket'),
    clientErrors: registry.labelledTotal(
      'bucket_client_errors_total',
      'Requests that got a status from 400 to 499 or 501, or whose client left before the response',
      'bucket',
    ),
    serverErrors: registry.labelledTotal(
      'bucket_server_errors_total',
      'Requests that got a status of 500 or more except 501, or that failed during the response',
      'bucket',
    ),
    bytesIn: registry.labelledTotal('bucket_received_bytes_total', 'Bytes of request bodies', 'bucket'),
    bytesOut: registry.labelledTotal(
      'bucket_sent_bytes_total',
      'Bytes of response bodies, including variants',
      'bucket',
    ),
    variantHits: registry.labelledTotal(
      'bucket_variant_hits_total',
      'Requests for a variant that was stored already',
      'bucket',
    ),
    variantMisses: registry.labelledTotal(
      'bucket_variant_misses_total',
      'Requests for a variant that had to be generated',
      'bucket',
    ),
  }
  const storedBytes = registry.labelled(
    'bucket_stored_bytes',
    'The size of the objects at their last count, without copies, trash and variants',
    'bucket',
  )
  const objects = registry.labelled('bucket_objects', 'The objects at their last count', 'bucket')
  const setWaits = registry.countedHistogram(
    'response_seconds',
    'The time until a response begins, for the kinds read, variant and write',
    'kind',
  )

  const { traffic } = core.served
  const { dailyTraffic } = core.status
  const namesBuckets = maySeeAllBuckets(core.snapshot(), isAdmin)
  for (const [bucket, size] of namesBuckets ? await dailyTraffic.updateSizes({ mayCount: true }) : []) {
    storedBytes.set({ bucket }, size.bytes)
    objects.set({ bucket }, size.objects)
  }
  dailyTraffic.update()
  for (const bucket of ['', ...(namesBuckets ? core.snapshot().buckets.keys() : [])]) {
    const counts = namesBuckets ? traffic.buckets.get(bucket) : traffic.total
    for (const name of countNames) counters[name].inc({ bucket }, counts?.[name] ?? 0)
  }
  const bounds = waitBoundsMs.map((ms) => ms / 1000)
  for (const [kind, { counts, sumMs }] of Object.entries(traffic.waits))
    setWaits(kind, { bounds, counts, sum: sumMs / 1000 })
  return registry.render()
}
