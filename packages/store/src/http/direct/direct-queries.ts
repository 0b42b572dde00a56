// Serves direct requests for leases and for pages of names. A coordinator sends them to every store, and the routes would cost more than
// the rest of the store's work.
import { leaseTarget } from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import { parse } from 'node:querystring'
import { admitRequest, kindOfRequest } from '../admit-request.js'
import { fenceIn } from '../request-fence.js'
import { errorResponseOf, loggedOnce } from '../response-codes.js'
import { grantBody } from '../routes/lease-routes.js'
import { namesBody, namesType } from '../routes/names-route.js'
import type { DirectWritesContext } from './direct-writes.js'

const jsonType = 'application/json; charset=utf-8'

/** Returns false if the call is another request, or if the routes must refuse it or let it wait. */
export function takeQuery(context: DirectWritesContext, call: DirectCall): boolean {
  const { method, target, body } = call
  const isListing = method === 'GET' && target.startsWith('/-/names?')
  const isLease = method === 'POST' && target.startsWith(`${leaseTarget}?`)
  if (!(isListing || isLease) || body !== undefined || !isAdmitted(context, call)) return false
  void respondTo(context, call, isListing)
  return true
}

function isAdmitted({ store, access }: DirectWritesContext, call: DirectCall): boolean {
  const { method, target, headers } = call
  try {
    access.permit({ method, target, headers, rawHeaders: [], direct: call })
    return admitRequest(store, kindOfRequest(method, target), fenceIn(headers)) === 'admitted'
  } catch {
    return false
  }
}

async function respondTo(context: DirectWritesContext, call: DirectCall, isListing: boolean): Promise<void> {
  const { store, log, respond } = context
  const { method, target } = call
  const query = parse(target.slice(target.indexOf('?') + 1))
  try {
    const text = isListing ? await namesBody(store, query) : JSON.stringify(await grantBody(context, query))
    respond(call, 200, { 'content-type': isListing ? namesType : jsonType }, Buffer.from(text))
  } catch (thrown) {
    const { status, error, code } = errorResponseOf(thrown as Error)
    if (status >= 500 && !loggedOnce.has(code)) log.error({ err: thrown, method, target }, 'request failed')
    respond(call, status, { 'content-type': jsonType }, Buffer.from(JSON.stringify({ error, code })))
  }
}
