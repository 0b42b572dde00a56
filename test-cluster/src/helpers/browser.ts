// Headless Chromium, for tests of what a browser lets pages do.
import { execFileSync } from 'node:child_process'
import { type Browser, chromium } from 'playwright-core'
import { onTestFinished } from 'vitest'

/** The caller closes it. `hosts` are names that resolve to 127.0.0.1 in this browser. */
export function launchBrowser(hosts: readonly string[] = []): Promise<Browser> {
  const rules = hosts.map((host) => `MAP ${host} 127.0.0.1`).join(', ')
  return chromium.launch({
    executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
    args: rules === '' ? [] : [`--host-resolver-rules=${rules}`],
  })
}

/** Like launchBrowser(), but it is closed when the test ends. */
export async function openBrowser(hosts: readonly string[] = []): Promise<Browser> {
  const browser = await launchBrowser(hosts)
  onTestFinished(() => browser.close())
  return browser
}
