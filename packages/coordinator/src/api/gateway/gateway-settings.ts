// Settings of the whole coordinator that come from the gateway's configuration. That is read after the coordinator was
// opened, and may change at any time.
import type { ResolvedOptions } from '../../core/index.js'
import type { LiveConfig } from './config/live-config.js'

export interface GatewaySettings {
  /** Undefined while there is no gateway. */
  liveConfig: LiveConfig | undefined
}

/** Returns the options. Where the gateway's configuration sets a value, that value is used instead. */
export function withSettings(options: ResolvedOptions, settings: GatewaySettings): ResolvedOptions {
  const { freeSpaceLimits, statsEveryMs = () => options.limits.sizesEveryMs } = options
  return {
    ...options,
    freeSpaceLimits: () => {
      const config = settings.liveConfig?.config
      if (config === undefined) return freeSpaceLimits()
      return { soft: config.freeSpaceRatioSoft, hard: config.freeSpaceRatioHard }
    },
    statsEveryMs: () => settings.liveConfig?.config.statUpdateIntervalMs ?? statsEveryMs(),
  }
}
