// What a process lacks because of the options with which it was started. Pure.
import { shellWord } from '@backpack/system'
import { raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const purposes = new Map([
  ['backup-to', 'the nightly backup'],
  ['alert-url', 'the alerts'],
  ['heartbeat-url', 'the heartbeat'],
  ['images-config', 'the image settings, such as watermarks and allowed sizes'],
])

export function alarmsOfStart(facts: ClusterFacts): RaisedAlarm[] {
  const { droppedOptions = [], declarationProblem, marks, model, machine } = facts
  const alarms: RaisedAlarm[] = []
  if (declarationProblem !== undefined)
    alarms.push(raise('MODEL_PROBLEM', declarationProblem, { machine, job: 'declaration' }))
  if (droppedOptions.length > 0) {
    const ended = [...new Set(droppedOptions.map(({ name }) => purposes.get(name) ?? `--${name}`))]
    const words = droppedOptions.map(
      ({ name, value }) => `--${name}${value === undefined ? '' : ` ${shellWord(value)}`}`,
    )
    const message = `A restart has ended ${new Intl.ListFormat('en-GB').format(ended)}. An earlier start had ${words.join(', ')}`
    alarms.push(raise('OPTIONS_DROPPED', message, { machine }))
  }
  for (const { name: bucket, requiredMark } of model.buckets?.values() ?? []) {
    if (requiredMark === undefined || marks === undefined || marks.includes(requiredMark)) continue
    const message = `The public variants of bucket ${bucket} fail, because the server has no watermark ${requiredMark}`
    alarms.push(raise('MARK_MISSING', message, { bucket, machine }))
  }
  return alarms
}
