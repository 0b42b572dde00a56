// Every route of both listeners as the access table requests it, and how to detect whether it had an effect.
import { readFileSync } from 'node:fs'
import { send } from '@backpack/test-cluster/http-request'
import { buildGateway } from '../../../src/api/gateway/build-gateway.js'
import type { GatewayContext } from '../../../src/api/gateway/gateway-context.js'
import { buildApp } from '../../../src/api/status/status-routes.js'
import { coordinatorLimits } from '../../../src/core/limits.js'
import type { SmallGateway } from './small-gateway.js'
import type { Core } from '../../../src/core/index.js'

export interface AccessRoute {
  /** Decoded; `key` differs for each request. */
  readonly path: (key: string) => string
  /** What it does to the blob of this name. */
  readonly effect: 'read' | 'write' | 'delete' | 'undelete' | 'configure' | 'none'
  readonly body?: (key: string, gateway: SmallGateway) => string
  readonly contentType?: string
  /** Only for administrators. */
  readonly admin?: boolean
}

/** By the route's name in the table, after its listener and method. */
export const accessRoutes: Readonly<Record<string, AccessRoute>> = {
  'gateway /get': { path: (key) => `/get/1/${key}`, effect: 'read' },
  'gateway /lookup': { path: (key) => `/lookup/1/${key}`, effect: 'read' },
  'gateway /redirect': { path: (key) => `/redirect/1/${key}`, effect: 'read' },
  'gateway /upload': { path: (key) => `/upload/1/${key}`, effect: 'write', body: () => 'meow' },
  'gateway /nobucket_upload': {
    path: (key) => `/nobucket_upload/${key}`,
    effect: 'write',
    body: () => 'meow',
  },
  'gateway /delete': { path: (key) => `/delete/1/${key}`, effect: 'delete' },
  'gateway /bulk_delete': {
    path: () => '/bulk_delete/1',
    effect: 'delete',
    body: (key) => JSON.stringify({ keys: [key] }),
  },
  'gateway /stat': { path: () => '/stat/[1,2]', effect: 'none', admin: true },
  'gateway /proxy_stat': { path: () => '/proxy_stat/', effect: 'none', admin: true },
  'gateway /update_local_config': {
    path: () => '/update_local_config/',
    effect: 'configure',
    admin: true,
    body: (key, gateway) => {
      const { proxy } = JSON.parse(readFileSync(gateway.configFile, 'utf8')) as { proxy: object }
      return JSON.stringify({ proxy: { ...proxy, headers: { 'X-Configured': encodeURIComponent(key) } } })
    },
  },
  'gateway /ping': { path: () => '/ping/', effect: 'none' },
  'gateway /static/': { path: () => '/hello.txt', effect: 'none' },
  'gateway /nothing': { path: (key) => `/nothing/${key}`, effect: 'read' },
  'gateway /exit': { path: () => '/exit/', effect: 'none' },
  'gateway /profile': { path: () => '/profile/', effect: 'none' },
  'plain (blob)': { path: (key) => `/1:${key}`, effect: 'read' },
  'plain (new blob)': { path: (key) => `/${key}`, effect: 'write', body: () => 'meow' },
  'plain (old blob)': { path: (key) => `/1:${key}`, effect: 'delete' },
  'plain /-/undelete': { path: (key) => `/-/undelete/1:${key}`, effect: 'undelete' },
  'plain /stats': { path: () => '/stats', effect: 'none' },
  'plain /-/live': { path: () => '/-/live', effect: 'none' },
  'plain /-/ready': { path: () => '/-/ready', effect: 'none' },
  'plain /-/cluster': { path: () => '/-/cluster', effect: 'none' },
  'plain /-/ui': { path: () => '/-/ui', effect: 'none' },
  'plain /-/ui/health': { path: () => '/-/ui/health', effect: 'none' },
  'plain /-/ui/safety': { path: () => '/-/ui/safety', effect: 'none' },
  'plain /-/explain': { path: () => '/-/explain', effect: 'none' },
  'plain /-/metrics': { path: () => '/-/metrics', effect: 'none' },
  'plain /-/queue/parked': { path: () => '/-/queue/parked', effect: 'none' },
  'plain /-/alerts/test': { path: () => '/-/alerts/test', effect: 'none', admin: true },
  'plain /-/events/failed': {
    path: () => '/-/events/failed',
    effect: 'none',
    admin: true,
    body: () => '{"bucket":"photos"}',
    contentType: 'application/json',
  },
  'plain /-/generation/plan': {
    path: () => '/-/generation/plan',
    effect: 'none',
    admin: true,
    body: () => '{"bucket":"photos","prefix":"","variants":["w=4"]}',
    contentType: 'application/json',
  },
  'plain /-/queue/retry': {
    path: () => '/-/queue/retry',
    effect: 'none',
    admin: true,
    body: () => '{}',
    contentType: 'application/json',
  },
  // It needs the cluster secret, so even an administrator is rejected.
  'plain /-/queue/tasks': {
    path: () => '/-/queue/tasks',
    effect: 'none',
    admin: true,
    body: () => JSON.stringify({ tasks: '[]', signature: 'none' }),
    contentType: 'application/json',
  },
  'plain /-/nothing': { path: () => '/-/nothing', effect: 'none', admin: true },
}

/** What the listeners serve, as the table writes it: `gateway GET /get`. */
export async function servedRoutes(gateway: SmallGateway): Promise<string[]> {
  const core = { limits: coordinatorLimits } as Core
  const app = await buildGateway({ core } as GatewayContext)
  const plain = buildApp(core, { draining: () => false })
  await plain.ready()
  const methodsAt = async (target: string) =>
    ((await send(gateway.port, 'PATCH', target)).headers.allow ?? '').split(', ')
  const served = [
    ...routesIn(app.printRoutes({ commonPrefix: false })).map((route) => `gateway ${route}`),
    ...routesIn(plain.printRoutes({ commonPrefix: false })).map((route) => `plain ${route}`),
    ...(await methodsAt('/1:x')).map((method) => `plain ${method} ${blobRoute(method)}`),
    ...(await methodsAt('/-/undelete/1:x')).map((method) => `plain ${method} /-/undelete`),
  ]
  await app.close()
  await plain.close()
  return served
}

function blobRoute(method: string): string {
  if (method === 'PUT') return '(new blob)'
  return method === 'DELETE' ? '(old blob)' : '(blob)'
}

/** `GET /get` and so on, parsed from fastify's printed route tree. */
function routesIn(drawing: string): string[] {
  const prefixes: string[] = []
  const routes: string[] = []
  for (const line of drawing.split('\n')) {
    const [, indent = '', part = '', methods = ''] = /^([│ ]*)[├└]── (\S+)(?: \((.*)\))?$/.exec(line) ?? []
    if (part === '') continue
    const depth = indent.length / 4
    prefixes[depth] = (prefixes[depth - 1] ?? '') + part
    for (const method of methods.split(', ').filter((each) => each !== '')) {
      routes.push(`${method} ${prefixes[depth]}`)
    }
  }
  return routes
}
