// Past times as people type them: ISO 8601, a local date and time, or a duration such as `2h`.
import { formatLocalTime, localOffset, parseDuration, type ZoneOffset } from '@backpack/system'
import * as z from 'zod'

/** `problem` continues a sentence that begins with the name of the option. */
export type ParsedTime = { readonly timeMs: number } | { readonly problem: string }

const minuteMs = 60_000
const dayMs = 86_400_000
const timePattern =
  /^(\d{4})-?(\d\d)-?(\d\d)(?:[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?(?: ?(Z|UTC|[+-]\d\d(?::?\d\d)?))?)?$/i
const forms = 'must be a time such as 2026-01-31T14:30:00Z, a local time such as "2026-01-31 14:30", or 2h'

/** In ms since 1970. */
export const pastTimeArgument = argumentBy((text) => parsePastTime(text, Date.now()))

/** For a caller that knows better than the clock which times have passed. */
export const timeArgument = argumentBy((text) => parseTime(text, Date.now(), localOffset))

/** The last moment that is written like this time: `11:01` includes 11:01:56.495. It may be in the future, like a date from a wrong clock. */
export const untilTimeArgument = argumentBy((text) => {
  const parsed = parseTime(text, Date.now(), localOffset)
  const [, , , , hour, , second, fraction] = timePattern.exec(text.trim()) ?? []
  if ('problem' in parsed || hour === undefined || fraction !== undefined) return parsed
  return { timeMs: parsed.timeMs + (second === undefined ? minuteMs : 1_000) - 1 }
})

function argumentBy(parse: (text: string) => ParsedTime) {
  return z.string(forms).transform((text, context): number => {
    const parsed = parse(text)
    if ('timeMs' in parsed) return parsed.timeMs
    context.issues.push({ code: 'custom', message: parsed.problem, input: text })
    return z.NEVER
  })
}

/** A duration counts back from `nowMs`. A time without a zone is local, and a date alone means its start. */
export function parsePastTime(text: string, nowMs: number, offsetAt = localOffset): ParsedTime {
  const parsed = parseTime(text, nowMs, offsetAt)
  if ('problem' in parsed || parsed.timeMs <= nowMs) return parsed
  return { problem: describeFuture(parsed.timeMs, nowMs, offsetAt) }
}

export function describeFuture(timeMs: number, nowMs: number, offsetAt = localOffset): string {
  return `${formatLocalTime(timeMs, offsetAt)} is in the future; it is now ${formatLocalTime(nowMs, offsetAt)}`
}

function parseTime(text: string, nowMs: number, offsetAt: ZoneOffset): ParsedTime {
  const agoMs = text.trim() === 'now' ? 0 : parseDuration(text.trim().replace(/^-| ago$/, ''))
  const parsed = agoMs === undefined ? parseDateTime(text.trim(), offsetAt) : { timeMs: nowMs - agoMs }
  return 'timeMs' in parsed && parsed.timeMs < 0 ? { problem: 'is before 1970' } : parsed
}

function parseDateTime(text: string, offsetAt: ZoneOffset): ParsedTime {
  const match = timePattern.exec(text)
  if (match === null) return { problem: forms }
  const [, year, month, day, hour = '00', minute = '00', second = '00', fraction = '', zone] = match
  const clock = `${year}-${month}-${day}T${hour}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}Z`
  const clockMs = Date.parse(clock)
  // Date.parse() turns February 30 into a day in March.
  if (Number.isNaN(clockMs) || new Date(clockMs).toISOString() !== clock)
    return { problem: `there is no such date or time as ${text}` }
  if (zone === undefined) return resolveLocalTime(text, clockMs, offsetAt)
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? []
  if (Number(hours) > 23 || Number(minutes) > 59) return { problem: `there is no such time zone as ${zone}` }
  return { timeMs: clockMs - (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs }
}

/**
 * Tries the offsets of the day before and the day after, and keeps those that are in effect at the time they lead to. Usually that
 * leaves one. In Berlin, 02:30 has none on the last Sunday of March and two on the last Sunday of October.
 */
function resolveLocalTime(text: string, clockMs: number, offsetAt: ZoneOffset): ParsedTime {
  const times = [...new Set([offsetAt(clockMs - dayMs), offsetAt(clockMs + dayMs)])].flatMap((offset) => {
    const timeMs = clockMs - Math.round(offset * minuteMs)
    return offsetAt(timeMs) === offset ? timeMs : []
  })
  const [timeMs, other] = times
  if (timeMs === undefined)
    return { problem: `${text} does not exist in the local time zone, because the clocks went forward` }
  if (other === undefined) return { timeMs }
  const choices = times.map((each) => formatLocalTime(each, offsetAt)).join(' or ')
  return {
    problem: `${text} occurs twice in the local time zone, because the clocks went back: use ${choices}`,
  }
}
