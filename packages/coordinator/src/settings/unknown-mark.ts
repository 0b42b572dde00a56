import { invalidSetting } from './invalid-setting.js'

/** Throws INVALID_OPTIONS unless `mark` is among the `known` watermarks of `owner`. */
export function refuseUnknownMark(mark: string, known: readonly string[], owner = 'the server'): void {
  if (known.includes(mark)) return
  const choice = known.length === 0 ? 'Add' : `Use ${known.join(' or ')}, or add`
  throw invalidSetting(
    `mark: ${owner} has no watermark ${mark}. ${choice} it under marks in the image configuration and restart the server first`,
  )
}
