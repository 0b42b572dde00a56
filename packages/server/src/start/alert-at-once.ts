import { postAlert, stopAlertBodyOf } from '@backpack/coordinator/core'
import { Secret } from '@backpack/protocol'
import { type AlertFormat, within } from '@backpack/system'
import { hostname } from 'node:os'

const waitMsMax = 3_000

export interface AlertOptions {
  readonly alertUrl?: string | undefined
  readonly alertFormat?: AlertFormat | undefined
  readonly alertAuthorization?: string | undefined
}

/** Makes one attempt, for a server that may not run long enough to raise an alarm. Never rejects. */
export async function alertAtOnce(
  message: string,
  { alertUrl, alertFormat: format, alertAuthorization }: AlertOptions,
): Promise<void> {
  if (alertUrl === undefined) return
  const authorization = alertAuthorization === undefined ? undefined : new Secret(alertAuthorization)
  const target = { url: new Secret(alertUrl), format, authorization }
  await within(waitMsMax, postAlert(target, stopAlertBodyOf(message, hostname()))).catch(() => undefined)
}
