// The tiers of the edge and their defaults. They are separate from the code that uses them, so that the help text needs no library.
export const nginxTiers = ['frontend', 'cache', 'resizer', 'storage'] as const
export type NginxTier = (typeof nginxTiers)[number]

/** The cache directory if nginx runs as a system service. */
export const systemCache = '/var/cache/backpack'

/** The largest width and height that can be requested, in pixels. */
export const resizeSideMax = 2_000
export const defaultSizes: readonly number[] = [50, 100, 150, 200, 300, 400, 600, 800, 1000, 1200, 1600, 2000]
