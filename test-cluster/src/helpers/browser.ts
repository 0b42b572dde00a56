// Headless Chromium and Firefox, for tests of what a browser lets pages do.
import { execFileSync } from 'node:child_process'
import { type Browser, chromium } from 'playwright-core'
// Later versions send a command that Firefox ESR does not know.
import { firefox } from 'playwright-core-firefox'
import { onTestFinished } from 'vitest'

/** The caller closes it. `hosts` are names that resolve to 127.0.0.1 in this browser. */
export function launchBrowser(hosts: readonly string[] = []): Promise<Browser> {
  const rules = hosts.map((host) => `MAP ${host} 127.0.0.1`).join(', ')
  return chromium.launch({
    executablePath: pathOf('chromium'),
    args: rules === '' ? [] : [`--host-resolver-rules=${rules}`],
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

/** Like launchBrowser(), but it is closed when the test ends. */
export async function openBrowser(hosts: readonly string[] = []): Promise<Browser> {
  const browser = await launchBrowser(hosts)
  onTestFinished(() => browser.close())
  return browser
}
