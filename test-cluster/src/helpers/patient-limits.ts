/** The stores share the process of the coordinator. When that stalls on a busy machine, they must not count as down. */
export const patientLimits = {
  probeAnswerMs: 10_000,
  statsAnswerMs: 10_000,
  furtherCopiesMs: 10_000,
  copyQuietMs: 60_000,
}
