import type { FastPathConnections, RequestRules } from '@backpack/http-server'
import type { FastPathResponses } from './fast-path-responses.js'
import type { CoordinatorContext } from '../../core/context.js'

export interface FastPathContext extends CoordinatorContext {
  readonly rules: RequestRules
  readonly connections: FastPathConnections
  readonly answers: FastPathResponses
}
