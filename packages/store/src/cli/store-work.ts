// The work of the commands that also have a form for a server. @backpack/server describes them, and chooses the form.
import type { Work } from '@backpack/command-line'

export const storeWork = {
  compact: async () => (await import('./run/compact.js')).runCompact,
  doctor: async () => (await import('./run/doctor.js')).runDoctor,
  erased: async () => (await import('./run/erased.js')).runErased,
  undelete: async () => (await import('./run/undelete.js')).runUndelete,
} satisfies Record<string, () => Promise<Work>>
