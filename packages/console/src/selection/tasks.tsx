// Work on many objects, with its progress in the corner of the window. It outlives the view in which it began.
import type { VNode } from 'preact'
import { Button, focusHeading } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { countOf, formatName, formatNumber, messageOf } from '../format.js'
import { Shared, useChanges, warnOfLeaving } from '../hooks.js'
import { announceChange } from '../server/object-changes.js'
import { RequestError } from '../server/requests.js'
import type { Problem } from '../server/responses.js'

const problemsKeptMax = 1_000
const tasks = new Shared<readonly Task[]>([])

const verbs = {
  delete: ['Deleting', 'Deleted', 'deleted'],
  move: ['Moving', 'Moved', 'moved'],
  restore: ['Restoring', 'Restored', 'restored'],
  publish: ['Publishing', 'Published', 'made public'],
  withdraw: ['Withdrawing', 'Withdrew', 'made private'],
} as const

export class Task {
  readonly verb: keyof typeof verbs
  /** Undefined while the objects are being counted. */
  total: number | undefined
  done = 0
  /** How many objects needed no change. */
  unchanged = 0
  problems: readonly Problem[] = []
  problemCount = 0
  /** The work ends after the request in flight, so that an undo knows all that was done. */
  isCancelled = false
  undo: (() => void) | undefined

  constructor(verb: Task['verb']) {
    this.verb = verb
  }

  /** For a request that changes `count` objects. `onUncertain` is called if it fails, and may have changed them. */
  track<Result>(count: number, request: Promise<Result>, onUncertain?: () => void): Promise<Result> {
    return request.catch((error: unknown) => {
      if (!(error instanceof RequestError && (error.isLost || error.status >= 500))) throw error
      onUncertain?.()
      const objects = countOf(count, this.done > 0 ? 'more object' : 'object')
      const cause = error.isLost ? 'The response was lost, so it' : `${messageOf(error)} It`
      throw new Error(
        `${cause} is unknown whether ${objects} ${count === 1 ? 'was' : 'were'} ${verbs[this.verb][2]}`,
      )
    })
  }

  advance(done: number, problems: readonly Problem[] = []): void {
    this.done += done
    this.problemCount += problems.length
    this.problems = [...this.problems, ...problems].slice(0, problemsKeptMax)
    tasks.set(tasks.value)
  }
}

/** Ends with a notice that says what was done, names what was not, and offers the undo. */
export function startTask(verb: Task['verb'], work: (task: Task) => Promise<void>): void {
  const task = new Task(verb)
  tasks.set([...tasks.value, task])
  warnOfLeaving(task, true)
  void work(task)
    .then(() => '', messageOf)
    .then((error) => {
      const { done, unchanged, problems, problemCount, isCancelled, undo } = task
      if (document.activeElement?.closest('.task')) focusHeading()
      tasks.set(tasks.value.filter((each) => each !== task))
      warnOfLeaving(task, false)
      const sentences = [
        isCancelled && 'Cancelled.',
        (done > 0 || error === '') && `${verbs[verb][1]} ${countOf(done, 'object')}.`,
        unchanged > 0 && `Already ${verbs[verb][2].replace('made ', '')}: ${formatNumber(unchanged)}.`,
        problemCount > 0 && `Could not ${verb} ${formatNumber(problemCount)}.`,
        error,
      ]
      notify(sentences.filter(Boolean).join(' '), {
        undo,
        isError: problemCount > 0 || error !== '',
        lines: problems.map(({ key, message }) => `${formatName(key)}: ${messageOf(message)}`),
      })
      announceChange()
    })
}

export function Tasks(): VNode {
  useChanges(tasks)
  return <>{tasks.value.map(progressOf)}</>
}

function progressOf(task: Task): VNode {
  const { verb, total, done, unchanged, problemCount, isCancelled } = task
  const [doing] = verbs[verb]
  const cancel = () => {
    task.isCancelled = true
    task.advance(0)
  }
  return (
    <section class="card stack task" aria-label={`${doing} ${tasks.value.indexOf(task) + 1}`}>
      <div class="row">
        <strong class="grow" role="status">
          {isCancelled
            ? 'Cancelling'
            : total === undefined
              ? 'Counting'
              : `${doing} ${countOf(total, 'object')}`}
        </strong>
        <Button label="Cancel" onClick={isCancelled ? undefined : cancel} />
      </div>
      <progress
        aria-label="Progress"
        {...(total !== undefined && { max: total || 1, value: done + unchanged + problemCount })}
      />
      <small>{formatNumber(done)} done</small>
    </section>
  )
}
