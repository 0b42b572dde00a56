// The parts that every view has: icons, a heading, tables, and empty and error states.
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'

const iconPaths = {
  backpack: 'M5 11a5 5 0 0 1 5-5h4a5 5 0 0 1 5 5v10H5zM9 6V3h6v3M9 21v-7h6v7',
  bucket: 'M4 6c0-3 16-3 16 0s-16 3-16 0l2 13c0 2.5 12 2.5 12 0l2-13',
  folder: 'M3 5h6l2 3h10v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
  photo: 'M3 5h18v14H3zM3 16l5-5 5 5 3-3 5 5M16 9h.1',
  key: 'M11 12a4 4 0 1 0-8 0 4 4 0 0 0 8 0h10v4M17 12v3',
  upload: 'M12 16V4M7 9l5-5 5 5M4 20h16',
  close: 'M6 6l12 12M18 6L6 18',
  previous: 'M15 5l-7 7 7 7',
  next: 'M9 5l7 7-7 7',
}

type IconName = keyof typeof iconPaths

export function Icon({ name }: { name: IconName }): VNode {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={iconPaths[name]} />
    </svg>
  )
}

export function IconButton({
  icon,
  label,
  onClick,
}: {
  icon: IconName
  label: string
  onClick: (() => void) | undefined
}): VNode {
  return (
    <button
      type="button"
      class="plain"
      aria-label={label}
      title={label}
      aria-disabled={onClick === undefined}
      onClick={onClick}
    >
      <Icon name={icon} />
    </button>
  )
}

export function Brand(): VNode {
  return (
    <a class="brand" href="#">
      <Icon name="backpack" />
      Backpack
    </a>
  )
}

interface HeadingProps {
  readonly title: string
  /** Replaces the title on the page. */
  readonly content?: ComponentChildren
  readonly children?: ComponentChildren
}

/** It names the tab, and takes the focus so that the keyboard and screen readers begin at a new view. */
export function Heading({ title, content = title, children }: HeadingProps): VNode {
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    document.title = `${title} · Backpack`
  }, [title])
  useEffect(() => {
    if (document.activeElement?.closest('main') === null) heading.current?.focus({ preventScroll: true })
    scrollTo(0, 0)
  }, [])
  return (
    <div class="heading">
      <h1 ref={heading} tabIndex={-1}>
        {content}
      </h1>
      <div class="row">{children}</div>
    </div>
  )
}

/** On a narrow screen it scrolls, also by keyboard. */
export function Table({
  label,
  heads,
  children,
}: {
  label: string
  heads: readonly string[]
  children: ComponentChildren
}): VNode {
  return (
    <div class="card table" role="region" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th scope="col">{head}</th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  )
}

export function Empty({
  icon,
  title,
  children,
}: {
  icon: IconName
  title: string
  children?: ComponentChildren
}): VNode {
  return (
    <div class="empty">
      <Icon name={icon} />
      <h2>{title}</h2>
      <div class="soft">{children}</div>
    </div>
  )
}

export function Failure({ message, onRetry }: { message: string; onRetry?: () => void }): VNode {
  return (
    <div class="message critical" role="alert">
      <span>{message}</span>
      {onRetry && (
        <button type="button" onClick={onRetry}>
          Try again
        </button>
      )}
    </div>
  )
}
