import type { VNode } from 'preact'
import { Button } from '../components/layout.js'
import { askToRewind } from './rewind-dialog.js'
import type { Alarm } from '../server/responses.js'
import { sessionState } from '../session.js'

/** Opens the rewind dialog for the alarm of a mass deletion, if the bucket still exists and the user may change it. */
export function RewindButton({ alarm }: { alarm: Alarm }): VNode | null {
  // The health page of a coordinator's plain port has no session.
  const bucket = sessionState.value.session?.buckets.find(({ name }) => name === alarm.bucket)
  if (alarm.rewindToMs === undefined || bucket?.mayWrite !== true) return null
  return <Button label="Undo the deletion" onClick={() => void askToRewind(bucket.name, '')} />
}
