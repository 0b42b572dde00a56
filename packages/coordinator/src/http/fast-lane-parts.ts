import type { LaneConnections, RequestRules } from '@backpack/http-server'
import type { LaneAnswers } from './lane-answers.js'
import type { CoordinatorParts } from '../parts.js'

export interface FastLaneParts extends CoordinatorParts {
  readonly rules: RequestRules
  readonly connections: LaneConnections
  readonly answers: LaneAnswers
}
