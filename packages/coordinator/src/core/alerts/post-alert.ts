// One attempt to deliver an alert, in the form that its receiver takes.
import type { Secret } from '@backpack/protocol'
import { sendWebhook } from '@backpack/store-client'
import type { AlertFormat } from '@backpack/system'
import type { AlertBody } from './alert-body.js'

export interface AlertTarget {
  readonly url: Secret
  /** Default: `json`. */
  readonly format?: AlertFormat | undefined
  readonly authorization?: Secret | undefined
}

/** Gotify's app makes a sound from priority 4, and interrupts from 8. */
const gotifyPriorities = { critical: 8, other: 5 }

const formats: Record<AlertFormat, (body: AlertBody) => object> = {
  json: (body) => body,
  gotify: ({ text, host }) => ({
    title: `Backpack on ${host}`,
    message: text,
    priority: gotifyPriorities[text.startsWith(`Backpack on ${host}: CRITICAL`) ? 'critical' : 'other'],
  }),
  // Google Chat refuses any field that it does not know.
  'google-chat': ({ text }) => ({ text }),
}

/** Throws like sendWebhook(). */
export async function postAlert(
  { url, format = 'json', authorization }: AlertTarget,
  body: AlertBody,
  signal?: AbortSignal,
): Promise<void> {
  await sendWebhook(url, { json: formats[format](body), authorization, signal })
}
