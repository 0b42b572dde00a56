// A bucket that moves in from an origin: how far it has come, and what is left behind.
import type { VNode } from 'preact'
import { WithCommands } from '../components/layout.js'
import { countOf, formatBytes, formatName, formatNumber, formatTime, messageOf } from '../format.js'
import type { MoveView } from '../server/responses.js'

export function MoveCard({ move }: { move: MoveView }): VNode {
  const { bucket, source, isCopied, problem, leftBehind, hiddenCount, caveat, commands } = move
  const title = `Move into ${bucket}`
  return (
    <section class="card move" aria-label={title}>
      <h2 class="soft">{title}</h2>
      <div class="answer">{stateOf(move)}</div>
      {!isCopied && !move.isUnknown && <Progress move={move} />}
      <p class="soft">
        From <code>{source}</code>
      </p>
      {!isCopied && problem !== undefined && (
        <p class="message critical">
          <WithCommands text={messageOf(problem)} />
        </p>
      )}
      {leftBehind.length > 0 && <ul aria-label="Left behind">{leftBehind.map(leftBehindItem)}</ul>}
      {caveat !== undefined && (
        <p class="message info">
          <WithCommands text={messageOf(caveat)} />
        </p>
      )}
      {hiddenCount > 0 && <p>The move leaves out {countOf(hiddenCount, 'hidden or system file')}.</p>}
      {hiddenCount + leftBehind.length > 0 && (
        <p>
          For a complete list, run <code>{commands.list}</code>.
        </p>
      )}
      {isCopied && (
        <p>
          Keep the origin until <code>{commands.off}</code> has succeeded.
        </p>
      )}
    </section>
  )
}

function stateOf({ isCopied, isUnknown, leftBehind, problem, phase }: MoveView): string {
  if (isUnknown) return 'The result is unknown'
  const left = leftBehind.reduce((sum, { count }) => sum + count, 0)
  if (isCopied) return left === 0 ? 'Copied and verified' : `Not finished: ${formatNumber(left)} left behind`
  if (problem !== undefined) return 'The copy is waiting'
  return { counting: 'Counting', copying: 'Copying', verifying: 'Verifying' }[phase]
}

function Progress({ move }: { move: MoveView }): VNode {
  const { phase, done, doneBytes, total, totalBytes, endsAtMs } = move
  // Files that arrive during a pass are not in its total.
  const files = `${formatNumber(done)} of ${countOf(Math.max(done, total), 'file')}`
  const bytes = `${formatBytes(doneBytes)} of ${formatBytes(Math.max(doneBytes, totalBytes))}`
  const { text, ...share } = {
    counting: { text: `${countOf(done, 'file')} so far` },
    copying: { text: `${files} · ${bytes}`, value: doneBytes, max: totalBytes || 1 },
    verifying: { text: files, value: done, max: total || 1 },
  }[phase]
  return (
    <>
      <progress key={phase} aria-label="Progress" {...share} />
      <p>{text}</p>
      {phase !== 'counting' && endsAtMs !== undefined && <p>Expected to end on {formatTime(endsAtMs)}</p>}
    </>
  )
}

function leftBehindItem({ count, examples, remedy }: MoveView['leftBehind'][number]): VNode {
  return (
    <li class="message warning">
      <strong>
        {formatNumber(count)} left behind{count > examples.length && ', such as'}
      </strong>
      {examples.map((example) => (
        <small>
          <bdi>{formatName(example)}</bdi>
        </small>
      ))}
      <p>
        <WithCommands text={messageOf(remedy)} />
      </p>
    </li>
  )
}
