/** What daemons need of the response to `/-/stats`, as an empty store sends it. */
export function storeStats(changes: object = {}): object {
  return {
    protocol: 2,
    usedBytes: 0,
    availableBytes: null,
    deletedSpace: { retainedBytes: 0, garbageBytes: 0 },
    retention: { yields: false, guaranteedMs: 0, revision: 0, isAwaited: false },
    keyMap: { names: 0, tombstones: 0 },
    volumes: [],
    damagedBlobs: { count: 0, names: [] },
    replacedNeedles: 0,
    highestVersionMs: 0,
    tombstonesSafeBeforeMs: 0,
    standalone: false,
    ready: true,
    refusesListings: false,
    clockMs: Date.now(),
    passedMs: Date.now(),
    needsClusterTime: false,
    diskLoad: { waitMs: 0, stalledMs: 0 },
    fences: { clock: '00000000', nowMs: 0, model: 0, digestsModel: Number.MAX_SAFE_INTEGER },
    packageVersion: 'unknown',
    ...changes,
  }
}
