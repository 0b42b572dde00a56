// The parts that every view has: icons, buttons, links, a heading, and empty and error states.
import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { hrefOf, type Route } from '../route.js'

const iconPaths = {
  backpack: 'M5 11a5 5 0 0 1 5-5h4a5 5 0 0 1 5 5v10H5zM9 6V3h6v3M9 21v-7h6v7',
  bucket: 'M4 6c0-3 16-3 16 0s-16 3-16 0l2 13c0 2.5 12 2.5 12 0l2-13',
  folder: 'M3 5h6l2 3h10v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
  photo: 'M3 5h18v14H3zM3 16l5-5 5 5 3-3 5 5M16 9h.1',
  key: 'M11 12a4 4 0 1 0-8 0 4 4 0 0 0 8 0h10v4M17 12v3',
  upload: 'M12 16V4M7 9l5-5 5 5M4 20h16',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 14h10l1-14',
  video: 'M3 5h18v14H3zM10 9l5 3-5 3z',
  grid: 'M4 4h7v7H4zM13 4h7v7h-7zM4 13h7v7H4zM13 13h7v7h-7z',
  list: 'M4 6h16M4 12h16M4 18h16',
  expand: 'M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5',
  info: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M12 11v6M12 7.5v.1',
  close: 'M6 6l12 12M18 6L6 18',
  previous: 'M15 5l-7 7 7 7',
  next: 'M9 5l7 7-7 7',
}

type IconName = keyof typeof iconPaths
/** Props with optional children. */
export type Parent<Props = object> = Readonly<Props> & { readonly children?: ComponentChildren }

export function Icon({ name }: { name: IconName }): VNode {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={iconPaths[name]} />
    </svg>
  )
}

interface ButtonProps {
  readonly label: string
  /** A plain button shows only its icon. */
  readonly kind?: 'primary' | 'critical' | 'plain' | 'to-start'
  readonly icon?: IconName
  readonly title?: string
  /** Without it, the button is disabled but keeps the focus. */
  readonly onClick: (() => void) | undefined
}

export function Button({ label, kind, icon, title, onClick }: ButtonProps): VNode {
  const names = kind === 'plain' ? { 'aria-label': label, title: label } : { title }
  return (
    <button type="button" class={kind} aria-disabled={!onClick} onClick={onClick} {...names}>
      {icon && <Icon name={icon} />}
      {kind !== 'plain' && label}
    </button>
  )
}

export function Link(props: { to: Route; label: string; kind?: 'button'; isCurrent?: boolean }): VNode {
  return (
    <a href={hrefOf(props.to)} class={props.kind} aria-current={props.isCurrent ? 'page' : undefined}>
      <bdi>{props.label}</bdi>
    </a>
  )
}

export function Badge({ kind, label }: { kind: string; label: string }): VNode {
  return <span class={`badge ${kind}`}>{label}</span>
}

/** For a text whose commands stand between backquotes. */
export function WithCommands({ text }: { text: string }): VNode {
  return <>{text.split('`').map((part, at) => (at % 2 === 0 ? part : <code>{part}</code>))}</>
}

export function TopBar({ children }: Parent): VNode {
  return (
    <header class="top">
      <a class="brand" href="#">
        <Icon name="backpack" />
        Backpack
      </a>
      {children}
    </header>
  )
}

/** The keyboard and screen readers continue there in a new view, and when the focused element is gone. */
export function focusHeading(): void {
  const headings = document.querySelectorAll<HTMLElement>('h1, .viewer[open] > .heading > h2')
  headings[headings.length - 1]?.focus({ preventScroll: true })
}

/** Call it when an element goes that may have the focus. */
export function keepFocus(): void {
  setTimeout(() => document.activeElement === document.body && focusHeading())
}

/** `title` names the tab, and `content` replaces it on the page. */
export function Heading(props: Parent<{ title: string; content?: ComponentChildren }>): VNode {
  useLayoutEffect(() => void (document.title = `${props.title} · Backpack`), [props.title])
  useLayoutEffect(() => {
    focusHeading()
    scrollTo(0, 0)
  }, [])
  return (
    <div class="heading">
      <h1 tabIndex={-1}>{props.content ?? props.title}</h1>
      <div class="row">{props.children}</div>
    </div>
  )
}

export function Empty({ icon, title, children }: Parent<{ icon: IconName; title: string }>): VNode {
  return (
    <div class="empty">
      <Icon name={icon} />
      <h2>{title}</h2>
      <div class="soft">{children}</div>
    </div>
  )
}

/** Shows nothing without a message. */
export function Failure(props: { message: string | undefined; onRetry?: () => void }): VNode | null {
  if (props.message === undefined) return null
  return (
    <div class="message critical" role="alert">
      <span>{props.message}</span>
      {props.onRetry && <Button label="Try again" onClick={props.onRetry} />}
    </div>
  )
}
