import type { LaneConnections, RequestRules } from '@backpack/http-server'
import type { LaneAnswers } from './lane-answers.js'
import type { CoordinatorParts } from '../../core/parts.js'

export interface FastLaneParts extends CoordinatorParts {
  readonly rules: RequestRules
  readonly connections: LaneConnections
  readonly answers: LaneAnswers
}
