// A fence states the assumptions of a request, so that a store can reject it when they are out of date. It is sent as
// `X-Backpack-Fence: <model>:<clock>:<deadline>:<expected>[:<since>]`, with `-` for each missing field. Most copies by replicators have none.

export const fenceHeader = 'x-backpack-fence'
/** In a response that rejects a model version: the highest that the store has seen. */
export const modelHeader = 'x-backpack-model'
/** Every real version is newer. As `expected` it means that the writer saw no version. */
export const noVersion = '0'.repeat(16)
/** The length of a deadline that follows a body, in decimal digits. It counts towards Content-Length, and the MAC covers it. */
export const trailingDeadlineBytes = 15
/** Nobody adopts a higher model version, so that a fence always has room for later ones. */
export const plausibleModelMax = 10 ** 14
export const fenceClockPattern = /^[0-9a-f]{8}$/

const fencePattern =
  /^(?:(\d{1,15})|-):(?:([0-9a-f]{8}):(\d{1,15}|\+\d{0,5})|-:-):(?:([0-9a-f]{16})|-)(?::(\d{1,15}))?$/

export interface Fence {
  /** The version of the cluster model that the request was planned with. */
  readonly model?: number | undefined
  readonly deadline?: FenceDeadline | undefined
  /** The newest version of the name that a conditional write saw, as sixteen hex digits. */
  readonly expected?: string | undefined
  /** On the clock of the deadline. The write assumes that no other shard has taken its name since then. */
  readonly sinceMs?: number | undefined
}

export interface FenceDeadline {
  /** Identifies the store's clock, which starts again with every run. */
  readonly clock: string
  /** Whole milliseconds on that clock. Undefined: they follow the body. */
  readonly atMs: number | undefined
  /**
   * If they follow the body: the length of the header lines that follow them, and replace the stored headers of the request. The checksums
   * of a forwarded body are known only at its end, so the request has placeholders. The store has left room for exactly their length.
   */
  readonly metadataBytes?: number | undefined
}

export function formatFence({ model, deadline, expected, sinceMs }: Fence): string {
  const time =
    deadline === undefined
      ? '-:-'
      : `${deadline.clock}:${deadline.atMs ?? `+${deadline.metadataBytes ?? ''}`}`
  return `${model ?? '-'}:${time}:${expected ?? '-'}${sinceMs === undefined ? '' : `:${sinceMs}`}`
}

/** Undefined if the text is malformed. */
export function parseFence(text: string): Fence | undefined {
  const match = fencePattern.exec(text)
  if (match === null) return undefined
  const [, model, clock, time = '', expected, since] = match
  return {
    model: model === undefined ? undefined : Number(model),
    deadline: clock === undefined ? undefined : deadlineOf(clock, time),
    expected,
    sinceMs: since === undefined ? undefined : Number(since),
  }
}

function deadlineOf(clock: string, time: string): FenceDeadline {
  if (!time.startsWith('+')) return { clock, atMs: Number(time) }
  return time === '+' ? { clock, atMs: undefined } : { clock, atMs: undefined, metadataBytes: Number(time) }
}

export function hasTrailingDeadline(fence: Fence | undefined): boolean {
  return fence?.deadline !== undefined && fence.deadline.atMs === undefined
}
