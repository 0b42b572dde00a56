export const nginxTiers = ['frontend', 'cache', 'resizer', 'storage'] as const
export type NginxTier = (typeof nginxTiers)[number]

/** The cache directory if nginx runs as a system service. */
export const systemCache = '/var/cache/backpack'
