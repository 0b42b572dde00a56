// Prevents uploaded pages from running scripts where the response has no such policy itself: it comes from an older store, or a
// cache has stored it from one. A cache revalidates such a copy by its ETag, and may keep it for years. Pure functions.
import { documentPolicy, safeTypes } from '@backpack/protocol'
import { block } from './configuration-text.js'

export function pagePolicy(): string[] {
  return [
    ...block(
      'map $upstream_http_content_type $backpack_type_policy',
      `default "${documentPolicy}";`,
      '"" "";',
      `"~*${safeTypes.source}" "";`,
    ),
    ...block(
      'map $upstream_http_content_security_policy $backpack_policy',
      'default $backpack_type_policy;',
      '"~sandbox" "";',
    ),
    'add_header Content-Security-Policy $backpack_policy;',
  ]
}
