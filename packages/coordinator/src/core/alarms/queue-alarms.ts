// What is wrong with the queue of missing copies. Pure.
import type { QueueFigures } from '@backpack/cluster-model'
import { countOf, formatCount } from '@backpack/command-line'
import { type Alarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

/** Replicators need seconds. After a queue server is lost, its tasks are due after one more minute. */
const lateMs = 120_000

export function alarmsOfQueue(facts: ClusterFacts): Alarm[] {
  const { queue } = facts
  if (queue === undefined || queue.serversUp === 0)
    return [raise('QUEUE_AWAY', 'No server of the queue answers: uploads need all nodes of a shard')]
  return [...alarmsOfServers(queue), ...alarmsOfTasks(queue, facts)]
}

function alarmsOfServers({ servers, serversUp, serversTaking = serversUp }: QueueFigures): Alarm[] {
  if (serversTaking === 0) {
    const why = 'they are full, cannot save to their disk, or are replicas'
    return [raise('QUEUE_AWAY', `No server of the queue takes tasks: ${why}`)]
  }
  if (serversTaking >= servers) return []
  const silent = servers - serversUp
  const refusing = serversUp - serversTaking
  const clauses = [
    ...(silent > 0 ? [`${silent} of ${countOf(servers, 'server')} of the queue do not answer`] : []),
    ...(refusing > 0 ? [`${refusing} of ${countOf(servers, 'server')} of the queue take no tasks`] : []),
  ]
  return [raise('QUEUE_SERVER_AWAY', clauses.join(', and '))]
}

function alarmsOfTasks(queue: QueueFigures, { atMs, node }: ClusterFacts): Alarm[] {
  const { parked, total, oldestAgeMs, byTarget } = queue
  const alarms: Alarm[] = []
  if (parked > 0) {
    const tasks = countOf(parked, 'parked task')
    alarms.push(raise('TASKS_PARKED', `${tasks}: these copies or deletes could not be made`))
  }
  // Tasks for a node that is down have to wait, and the node has an alarm of its own.
  const hasTasksForOthers = byTarget === undefined || Object.keys(byTarget).some((id) => node(id).isUp)
  if (total > 0 && hasTasksForOthers && oldestAgeMs > lateMs) {
    const minutes = Math.floor(oldestAgeMs / 60_000)
    const message = `The oldest of ${formatCount(total)} missing copies has waited for ${minutes} minutes`
    alarms.push(raise('TASKS_LATE', message, { sinceMs: atMs - oldestAgeMs }))
  }
  return alarms
}
