import { urlArgument } from '@backpack/command-line'

/** The address of a running store: http://host:port/ */
export const storeUrlArgument = urlArgument.refine(
  ({ pathname, search }) => pathname === '/' && search === '',
  'must be that of a store, without a path',
)
