// The variant cache: its hit rate, and how full it is on each disk.
import type { VNode } from 'preact'
import { WithCommands } from '../components/layout.js'
import { countOf } from '../format.js'
import type { Health } from '../server/responses.js'

export function VariantsCard({ cache }: { cache: NonNullable<Health['variantCache']> }): VNode {
  const { hits, misses, stores, warning } = cache
  const requests = hits + misses
  return (
    <div class="cards safety">
      <section class="card" aria-label="Variant cache">
        <h2 class="soft">Variant cache</h2>
        <div class="answer">
          {requests === 0 ? 'No requests yet' : `Hit rate ${Math.floor((100 * hits) / requests)} %`}
        </div>
        {requests > 0 && <p>In {countOf(requests, 'request')} to this machine since its start.</p>}
        <ul>
          {stores.map(({ name, usedRatio, summary }) => (
            <li key={name}>
              <p>{name}</p>
              <progress aria-hidden="true" value={usedRatio} />
              <small>{summary}</small>
            </li>
          ))}
        </ul>
        {warning && (
          <p class="warning">
            The cache is too small for the traffic. <WithCommands text={warning.remedy} />
          </p>
        )}
      </section>
    </div>
  )
}
