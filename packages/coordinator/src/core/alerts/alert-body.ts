// The JSON of an alert. docs/reference/alerts.md describes it. Pure.
import { countOf, escapeControls } from '@backpack/system'
import { type Alarm, sortAlarms } from '../alarms/alarm.js'
import type { AlarmNews } from '../alarms/alarm-changes.js'

/** ntfy rejects a message of more than 4,096 bytes. */
const textBytesMax = 3_800
/** Discord rejects more than 2,000 characters. The rest is for the last line. */
const textLengthMax = 1_900
const briefCodesMax = 5
/** At most 3 bytes each. */
const partLengthMax = 550

export interface AlertBody extends AlarmNews {
  /** One line for each alarm that fits. Slack and its imitators show this field. */
  readonly text: string
  readonly host: string
  /** How many further alarms have begun or ended. */
  readonly omitted: number
  readonly isTest: boolean
}

export function alertBodyOf(news: AlarmNews, host: string): AlertBody {
  const lines: string[] = []
  let sizeBytes = 0
  const fitting = (alarms: readonly Alarm[], lineOf: (alarm: Alarm) => string) =>
    sortAlarms(alarms)
      .map((alarm) => ({ ...alarm, message: shorten(alarm.message), remedy: shorten(alarm.remedy) }))
      .filter((alarm) => {
        const line = lineOf(alarm)
        sizeBytes += Buffer.byteLength(line) + 1
        if (sizeBytes > textBytesMax) return false
        lines.push(line)
        return true
      })
  const begun = fitting(
    news.begun,
    ({ severity, message, remedy }) =>
      `Backpack on ${host}: ${severity.toUpperCase()}: ${message}. ${remedy}`,
  )
  const ended = fitting(news.ended, ({ message }) => `Backpack on ${host}: RESOLVED: ${message}.`)
  const omitted = news.begun.length + news.ended.length - lines.length
  let length = 0
  const shown = lines.filter((line) => {
    length += line.length + 1
    return length <= textLengthMax
  })
  const more = omitted + lines.length - shown.length
  if (more > 0)
    shown.push(`${countOf(more, 'more alarm')} began or ended. The command \`status\` lists all that last.`)
  return { text: shown.join('\n'), host, begun, ended, omitted, isTest: false }
}

/** It has only the codes of the alarms. */
export function briefAlertBodyOf({ begun, ended }: AlarmNews, host: string): AlertBody {
  const codes = new Set([
    ...sortAlarms(begun).map(({ severity, code }) => `${severity.toUpperCase()}: ${code}`),
    ...sortAlarms(ended).map(({ code }) => `RESOLVED: ${code}`),
  ])
  const list =
    [...codes].slice(0, briefCodesMax).join(', ') + (codes.size > briefCodesMax ? ', and more' : '')
  const text = `Backpack on ${host}: ${list}. The full alert was refused, so look at the status of the server.`
  return { text, host, begun: [], ended: [], omitted: begun.length + ended.length, isTest: false }
}

export function testAlertBodyOf(host: string): AlertBody {
  const text = `Backpack on ${host}: TEST: Alerts arrive here. No action is needed.`
  return { text, host, begun: [], ended: [], omitted: 0, isTest: true }
}

/** For a server that may not run long enough to raise an alarm. */
export function stopAlertBodyOf(message: string, host: string): AlertBody {
  const text = `Backpack on ${host}: CRITICAL: ${shorten(message.replaceAll('\n', ' '))}`
  return { text, host, begun: [], ended: [], omitted: 0, isTest: false }
}

function shorten(text: string): string {
  const line = escapeControls(text)
  return line.length <= partLengthMax ? line : `${line.slice(0, partLengthMax).toWellFormed()}…`
}
