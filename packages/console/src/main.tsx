import { render } from 'preact'
import { App } from './app.js'
import { Brand } from './components/layout.js'
import { HealthView } from './health/health-view.js'

const healthOnly = (
  <>
    <header class="top">
      <Brand />
    </header>
    <main>
      <HealthView />
    </main>
  </>
)

// Without this, a file that is dropped beside its target would replace the page.
for (const type of ['dragover', 'drop'] as const)
  addEventListener(
    type,
    (event) => event.dataTransfer?.types.includes('Files') === true && event.preventDefault(),
  )

render(
  document.body.dataset['views'] === 'health' ? healthOnly : <App />,
  document.body.appendChild(document.createElement('div')),
)
