// The alarms about a process itself. Each daemon reports them as a job that has failed with the code of the alarm. Pure.
import { nameOfStore } from '@backpack/cluster-model'
import type { ReportedJob } from '@backpack/system'
import { raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const processCodes = ['CRASH_LOOP', 'RESTART_NEEDED', 'OPEN_FILES_LOW', 'MEMORY_LOW'] as const

export function alarmsOfProcesses(facts: ClusterFacts): RaisedAlarm[] {
  const { failures, machine, model } = facts
  const ofJobs = (jobs: readonly ReportedJob[], about: Pick<RaisedAlarm, 'machine' | 'node'>) =>
    jobs.flatMap(({ name, failing, lastError }) => {
      const code = processCodes.find((each) => each === lastError?.code)
      if (!failing || code === undefined) return []
      const where = about.node === undefined ? '' : `${nameOfStore(model, 'Store', about.node)}: `
      return raise(code, `${where}${lastError?.message}`, { ...about, job: name })
    })
  return [
    ...ofJobs(failures?.jobs ?? [], { machine }),
    ...(failures?.replicators ?? [])
      .flatMap(({ host, jobs }) => ofJobs(jobs, { machine: host }))
      // A coordinator on the same machine has jobs with the same names, and its alarms are different ones.
      .map((alarm) => ({ ...alarm, job: `replicator-${alarm.job}` })),
    // A store that is down counts too, or the alarm would end with each crash.
    ...[...model.servers.keys()].flatMap((node) =>
      ofJobs(facts.node(node).figures?.failingJobs ?? [], { node }),
    ),
  ]
}
