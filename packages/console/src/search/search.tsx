// The search field. A name narrows the view while it is typed. A key, a prefix or a URL opens its place when it is pasted or entered.
import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { formatName, messageOf } from '../format.js'
import { currentRoute, hrefOf, navigate, type Route } from '../route.js'
import { locate, type Match } from './locate.js'

const searchAfterMs = 200

/** `narrows`: the view shows only the entries that match `route.search`. The note below the field takes a line of its `toolbar`. */
export function Search({ route, narrows = false }: { route: Route; narrows?: boolean }): VNode {
  const { search = '' } = route
  const [text, setText] = useState(search)
  const [note, setNote] = useState<{ kind: string; text: string; matches?: readonly Match[] }>()
  const sent = useRef(search)
  const running = useRef<AbortController | undefined>(undefined)
  // No name has a slash. This also keeps the signature of a URL out of the browser's history.
  const isName = (given: string) => narrows && !given.includes('/')
  const send = (name: string) =>
    navigate({ ...currentRoute(), search: (sent.current = name) }, { replace: true })
  // The user may have typed on since this field changed the URL. Any other change replaces the text.
  useLayoutEffect(() => void (search !== sent.current && setText((sent.current = search))), [search])
  useLayoutEffect(() => {
    const name = isName(text) ? text : ''
    const timer = name === sent.current ? undefined : setTimeout(() => send(name), searchAfterMs)
    return () => clearTimeout(timer)
  }, [text])
  useLayoutEffect(() => () => running.current?.abort(), [])

  function show(found: Route): void {
    setNote(undefined)
    // Closing the details goes back to this view, which must then be whole again.
    send('')
    setText((sent.current = found.search ?? ''))
    navigate({ order: route.order, layout: route.layout, ...found })
  }
  async function open(given: string, { isPasted = false } = {}): Promise<void> {
    running.current?.abort()
    const { signal } = (running.current = new AbortController())
    const isExact = isName(given)
    // A pasted name may be meant only to narrow the view.
    const isQuiet = isExact && isPasted
    if (!isQuiet) setNote({ kind: 'soft', text: 'Searching …' })
    try {
      const { matches, gaps } = await locate(given, route, { isExact, signal })
      if (signal.aborted) return
      const [first, second] = matches
      if (first && !first.isGuess && !second) return show(first.route)
      if (isQuiet && !first) return
      const outcome = !first
        ? gaps.length > 0
          ? 'Nothing was found.'
          : `No object or folder has this ${isExact ? 'whole key' : 'key, prefix or URL'}.`
        : first.isGuess
          ? 'The name alone matches in another place:'
          : 'There are several matches:'
      const sentences = gaps.length === 0 ? [outcome] : ['The search was incomplete.', ...gaps, outcome]
      setNote({ kind: first ? 'card' : 'message warning', text: sentences.join(' '), matches })
    } catch (error) {
      if (!signal.aborted) setNote({ kind: 'message critical', text: messageOf(error) })
    }
  }
  function onInput(event: InputEvent & { currentTarget: HTMLInputElement }): void {
    const { value } = event.currentTarget
    running.current?.abort()
    setText(value)
    setNote(value === '' || isName(value) ? undefined : { kind: 'soft', text: 'Press Enter to open it.' })
    const isPasted = !event.isComposing && (event.data ?? '').length > 1
    if (isPasted) void open(value, { isPasted })
  }
  return (
    <>
      <input
        class="grow"
        type="search"
        autocapitalize="none"
        spellcheck={false}
        aria-label="Search"
        placeholder={narrows ? 'Search by name, key or URL' : 'Find a key, prefix or URL'}
        value={text}
        onInput={onInput}
        onKeyDown={({ key, isComposing }) =>
          key === 'Enter' && !isComposing && text !== '' && void open(text)
        }
      />
      {note && (
        <div class={`note ${note.kind}`} role="status">
          {note.text}
          {Boolean(note.matches?.length) && (
            <ul aria-label="Matches">
              {note.matches?.map(({ route: found }) => (
                <li>
                  <a href={hrefOf(found)} onClick={(event) => [event.preventDefault(), show(found)]}>
                    {describe(found)}
                  </a>
                </li>
              ))}
            </ul>
          )}
        </div>
      )}
    </>
  )
}

function describe({ view, bucket, folder = '', search = '', object = folder + search }: Route): string {
  return formatName(`${bucket}/${object}`) + (view === 'trash' ? ' (in the trash)' : '')
}
