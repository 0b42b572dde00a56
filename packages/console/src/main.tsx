import { render } from 'preact'
import { App } from './app.js'
import { TopBar } from './components/layout.js'
import { HealthView } from './health/health-view.js'

const healthOnly = (
  <>
    <TopBar />
    <main>
      <HealthView />
    </main>
  </>
)

// Without this, a file that is dropped beside its target would replace the page.
const keepPage = (event: DragEvent) => event.dataTransfer?.types.includes('Files') && event.preventDefault()
addEventListener('dragover', keepPage)
addEventListener('drop', keepPage)
// The first click of a double click may remove its button. The second one must not reach what lies beneath.
let pressed: Element | null = null
function dropStrayClick(event: MouseEvent): void {
  const target = event.target as Element
  if (event.detail <= 1) pressed = target.closest('button, a')
  else if (pressed?.contains(target) === false) {
    event.preventDefault()
    event.stopPropagation()
  }
}
for (const type of ['mousedown', 'click'] as const) addEventListener(type, dropStrayClick, { capture: true })
// An earlier position means nothing once the grid has loaded other pages.
history.scrollRestoration = 'manual'

const root = document.body.appendChild(document.createElement('div'))
render(document.body.dataset['views'] === 'health' ? healthOnly : <App />, root)
