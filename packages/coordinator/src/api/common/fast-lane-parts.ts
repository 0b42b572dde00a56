import type { FastPathConnections, RequestRules } from '@backpack/http-server'
import type { FastPathResponses } from './lane-answers.js'
import type { CoordinatorContext } from '../../core/parts.js'

export interface FastPathContext extends CoordinatorContext {
  readonly rules: RequestRules
  readonly connections: FastPathConnections
  readonly answers: FastPathResponses
}
