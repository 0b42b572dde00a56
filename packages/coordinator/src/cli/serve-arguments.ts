// The arguments and options of `backpack-coordinator`.
import {
  alertArguments,
  imageArguments,
  listenPortArgument,
  logLevelArgument,
  pathArgument,
  redisAccessArguments,
  s3DomainArgument,
  sizeArgument,
  trustedProxyArgument,
  uploadArguments,
  wholeNumberArgument,
  workersArgument,
} from '@backpack/command-line'
import { parseListenAddress } from '../api/common/listen-address.js'
import * as z from 'zod'

const statsdPort = 8125

const statsdArgument = z
  .string()
  .regex(/^([^:]+|\[[0-9a-fA-F:]+\])(:\d{1,5})?$/, 'must be a host, or host:port')
  .transform((text) => {
    const [, host = '', port] = /^(.+?)(?::(\d+))?$/.exec(text) ?? []
    return { host: host.replace(/^\[|\]$/g, ''), port: Number(port ?? statsdPort) }
  })
  .refine(({ port }) => port >= 1 && port <= 65_535, 'must have a port from 1 to 65535')

const addressArgument = z.string().transform((text, context) => {
  const address = parseListenAddress(text)
  if (address !== undefined && address.host !== '') return { host: address.host, port: address.port }
  context.addIssue({ code: 'custom', message: 'must be host:port, such as 127.0.0.1:12002' })
  return z.NEVER
})

const optionsSchema = z.object({
  zkServers: z.string().min(1, 'must be host:port, or several separated by commas'),
  zkRoot: z.string().startsWith('/', 'must begin with a slash'),
  listenHost: z.string().min(1, 'must be an address or host name'),
  listenPort: listenPortArgument,
  statsd: statsdArgument.optional(),
  copies: wholeNumberArgument({ min: 1, max: 100 }).optional(),
  spool: z.string().min(1, 'must be a directory').optional(),
  spoolReserveBytes: sizeArgument.optional(),
  config: z.string().min(1, 'must be a file').optional(),
  s3: addressArgument.optional(),
  s3Domain: s3DomainArgument,
  trustedProxy: trustedProxyArgument,
  encryptedDisks: z.boolean().default(false),
  combined: addressArgument.optional(),
  tlsCert: pathArgument.optional(),
  tlsKey: pathArgument.optional(),
  ...imageArguments,
  ...uploadArguments,
  ...alertArguments,
  clusterSecretFile: pathArgument.optional(),
  ...redisAccessArguments,
  workers: workersArgument,
  logLevel: logLevelArgument,
  requestLog: pathArgument.optional(),
})

export const serveSchema = optionsSchema.superRefine(
  ({ combined, s3, config, workers = '1', tlsCert, tlsKey }, context) => {
    const refuse = (option: string, message: string) =>
      context.addIssue({ code: 'custom', path: [option], message })
    if (tlsCert === undefined && tlsKey !== undefined) refuse('tlsKey', 'needs --tls-cert')
    if (tlsCert !== undefined && tlsKey === undefined) refuse('tlsCert', 'needs --tls-key')
    if (tlsCert !== undefined && combined === undefined)
      refuse('tlsCert', 'needs --combined: the other ports have no HTTPS')
    if (workers !== '1' && combined === undefined && s3 === undefined)
      refuse('workers', 'needs --combined or --s3: the plain API is served by one process')
    if (workers !== '1' && config !== undefined)
      refuse('workers', 'cannot be used with --config: run the gateway in a coordinator of its own')
  },
)

export type ServeArguments = z.output<typeof serveSchema>
