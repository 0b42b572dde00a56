// For adapters that still use the components of the core directly.
import type { Core } from './core.js'
import type { CoreContext } from './core-context.js'

export type { UploadedImage, UploadWatcher } from './core-context.js'
export type CoordinatorContext = Core & CoreContext
