// What the combined port shows of the server as a whole: the console, the metrics and the status. Each is loaded by its first request.
import { lazily } from '@backpack/system'
import type { Core } from '../../core/index.js'
import type { KeylessRules } from '../auth/keyless-guard.js'
import { generateSetupCode } from '../auth/setup-code.js'
import type { ApiRequest, ApiResponse } from '../common/messages.js'
import type { ImageService } from '../images/index.js'
import { describeCluster } from '../status/describe-cluster.js'
import { mergeMetrics } from '../status/merge-metrics.js'

export type StatusPath = '/-/metrics' | '/-/cluster'

export interface ServerPages {
  readonly setupCode?: string
  /** The caller has checked who may read it. */
  renderStatus(path: StatusPath): Promise<{ readonly contentType: string; readonly text: string }>
  /** The codes of the alarms at the last evaluation. The caller has checked who may read them. */
  alarmCodes(): Promise<readonly string[]>
  /** Whether this member leaves its clients to another machine. */
  isSteppingBack(): Promise<boolean>
  /** For /-/ui and the routes below it. They check their own access. Never rejects. */
  respondForConsole(request: ApiRequest): Promise<ApiResponse>
}

/** What the console needs of the port that serves it. */
export interface ConsoleContext {
  readonly core: Core
  readonly keylessRules: KeylessRules
  readonly setupCode: string
  readonly images: () => Promise<ImageService>
}

export type PagesContext = Omit<ConsoleContext, 'setupCode'>

interface PagesParts {
  /** The metrics of the stores and the replicator in this process, in the text format of Prometheus. */
  readonly otherMetrics: () => Promise<readonly string[]>
  readonly respondForConsole: (context: ConsoleContext, request: ApiRequest) => Promise<ApiResponse>
}

export function openServerPages(
  context: PagesContext,
  { otherMetrics, respondForConsole }: PagesParts,
): ServerPages {
  const { core, images } = context
  const setupCode = generateSetupCode()
  const consoleContext = { ...context, setupCode }
  const openMetrics = lazily(async () => new (await import('../status/metrics.js')).CoordinatorMetrics(core))
  return {
    setupCode,
    alarmCodes: () => Promise.resolve(core.status.alarms.codes),
    isSteppingBack: () => core.status.steppingBack.isSteppingBack(),
    respondForConsole: (request) => respondForConsole(consoleContext, request),
    async renderStatus(path) {
      if (path === '/-/cluster')
        return {
          contentType: 'application/json; charset=utf-8',
          text: JSON.stringify(await describeCluster(core)),
        }
      const metrics = await openMetrics()
      // On a server with admins, the caller has required the key of one.
      const own = await metrics.render({ isAdmin: true })
      const { text } = await (await images()).renderMetrics({ withProcess: false })
      return {
        contentType: metrics.contentType,
        text: `${own}\n${mergeMetrics([text, ...(await otherMetrics())])}`,
      }
    },
  }
}
