import type { VNode } from 'preact'
import { Button } from '../components/layout.js'
import { askToRewind } from './rewind-dialog.js'
import type { Alarm } from '../server/responses.js'
import { currentSession } from '../session.js'

/** Opens the rewind dialog for the alarm of a mass deletion, if the bucket still exists and the user may change it. */
export function RewindButton({ alarm }: { alarm: Alarm }): VNode | null {
  const bucket = currentSession().buckets.find(({ name }) => name === alarm.bucket)
  if (alarm.rewindToMs === undefined || bucket?.mayWrite !== true) return null
  return <Button label="Undo the deletion" onClick={() => void askToRewind(bucket.name, '')} />
}
