// Reads the URLs for alerts and for the heartbeat. They are secrets, so no message quotes them.
import type { Secret } from '@backpack/protocol'
import {
  type AlertFormat,
  alertFormats,
  authorizationRule,
  isAuthorization,
  isWebhookUrl,
  webhookUrlRule,
} from '@backpack/system'
import * as z from 'zod'
import { pathArgument } from './arguments.js'
import { usageError } from './cli-error.js'
import { readSecretOf } from './read-credentials.js'
import { alertVariables } from './shared-options.js'

export const alertArguments = {
  alertUrl: z.string('can be given only once').optional(),
  alertUrlFile: pathArgument.optional(),
  alertFormat: z.enum(alertFormats).optional(),
  alertAuthorizationFile: pathArgument.optional(),
  heartbeatUrl: z.string('can be given only once').optional(),
  heartbeatUrlFile: pathArgument.optional(),
}

type AlertArguments = z.output<z.ZodObject<typeof alertArguments>>

export interface AlertUrl {
  readonly url: string
  /** The file that it was read from, if any. */
  readonly file: string | undefined
  /** The heartbeat has neither of these two. */
  readonly format?: AlertFormat | undefined
  readonly authorization?: Secret | undefined
}

export type AlertUrls = Readonly<Record<keyof typeof alertVariables, AlertUrl | undefined>>

/** The options take precedence over the environment. Throws CliError. */
export async function readAlertUrls(given: AlertArguments): Promise<AlertUrls> {
  const { alertFormat: format, alertAuthorizationFile } = given
  const alert = await readUrl('alert', { text: given.alertUrl, file: given.alertUrlFile })
  if (alert === undefined && (format ?? alertAuthorizationFile) !== undefined)
    throw usageError('alert-format, alert-authorization-file: only with a URL for alerts')
  return {
    alert: alert && { ...alert, format, authorization: await readAuthorization(alertAuthorizationFile) },
    heartbeat: await readUrl('heartbeat', { text: given.heartbeatUrl, file: given.heartbeatUrlFile }),
  }
}

/** The options of Coordinator.notify(). */
export function notifyOptionsOf({ alert, heartbeat }: Partial<AlertUrls> = {}) {
  return {
    alertUrl: alert?.url,
    alertFormat: alert?.format,
    alertAuthorization: alert?.authorization?.reveal(),
    heartbeatUrl: heartbeat?.url,
  }
}

/** Reads the value of the header `Authorization` for a webhook. Throws CliError. */
export async function readAuthorization(file: string | undefined): Promise<Secret | undefined> {
  const source = { file, environment: undefined, noun: 'authorization', bytesMin: 1 }
  const secret = await readSecretOf(source, `The file must contain ${authorizationRule}.`)
  if (secret !== undefined && !isAuthorization(secret.reveal()))
    throw usageError(`${file}: must contain ${authorizationRule}`)
  return secret
}

async function readUrl(
  kind: keyof AlertUrls,
  options: { readonly text: string | undefined; readonly file: string | undefined },
): Promise<AlertUrl | undefined> {
  const variable = alertVariables[kind]
  const hasOption = (options.text ?? options.file) !== undefined
  const { text, file } = hasOption
    ? options
    : { text: process.env[variable] || undefined, file: process.env[`${variable}_FILE`] || undefined }
  if (text === undefined && file === undefined) return undefined
  const name = hasOption ? `--${kind}-url` : variable
  if (text !== undefined && file !== undefined)
    throw usageError(`Give ${name} or ${name}${hasOption ? '-file' : '_FILE'}, not both.`)
  const source = { file, environment: undefined, noun: `${kind} URL`, bytesMin: 1 }
  const url =
    text?.trim() ?? (await readSecretOf(source, 'The file must contain one line with the URL.'))?.reveal()
  if (url === undefined || !isWebhookUrl(url)) throw usageError(`${file ?? name}: must be ${webhookUrlRule}`)
  return { url, file }
}
