// Headless Chromium and Firefox, for tests of what a browser lets pages do.
import { execFileSync } from 'node:child_process'
import { type Browser, chromium } from 'playwright-core'
// Later versions send a command that Firefox ESR does not know.
import { firefox } from 'playwright-core-firefox'
import { onTestFinished } from 'vitest'
import { requireTag } from './require-tag.js'
import { WorkerWatch } from './worker-watch.js'

/**
 * For each new window, Chromium would load its address bar as two pages, which takes five times the CPU time of the window. This
 * argument replaces that of Playwright, so it repeats Playwright's features after its own.
 */
const disabledFeatures = [
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
  'PreloadTopChromeWebUI',
  'SpareRendererForSitePerProcess',
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
]

let shared: Browser | undefined

/**
 * The Chromium that all tests of this worker share. Each newContext() and newPage() has its own cookies, cache and connections, and is
 * closed when the test ends. Names that end with `.example` or `.test` resolve to 127.0.0.1.
 */
export async function openBrowser(): Promise<Pick<Browser, 'newContext' | 'newPage'>> {
  requireTag('chromium')
  const browser = shared?.isConnected() === true ? shared : await WorkerWatch.get().share(launchChromium)
  shared = browser
  onTestFinished(async () => {
    for (const context of browser.contexts()) await context.close()
  })
  return browser
}

/** It exits when the pipe from this process closes. */
function launchChromium(): Promise<Browser> {
  return chromium.launch({
    executablePath: pathOf('chromium'),
    args: [
      '--host-resolver-rules=MAP *.example 127.0.0.1, MAP *.test 127.0.0.1',
      `--disable-features=${disabledFeatures.join()}`,
      // Without a GPU, Chromium would emulate one.
      '--disable-gpu',
    ],
    // Tests emit signals in the worker, and vitest ends it with one.
    handleSIGHUP: false,
    handleSIGINT: false,
    handleSIGTERM: false,
  })
}

/** The system's Firefox, through WebDriver BiDi. It saves files in `downloads`, and is closed when the test ends. */
export async function openFirefox(downloads: string): Promise<Browser> {
  const firefoxUserPrefs = { 'browser.download.folderList': 2, 'browser.download.dir': downloads }
  const browser = await firefox.launch({
    channel: 'moz-firefox',
    executablePath: pathOf('firefox-esr'),
    firefoxUserPrefs,
  })
  onTestFinished(() => browser.close())
  return browser as unknown as Browser
}

function pathOf(command: string): string {
  return execFileSync('sh', ['-c', `command -v ${command}`], { encoding: 'utf8' }).trim()
}
