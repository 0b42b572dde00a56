// Signs in, and shows the view that the URL names.
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { BucketList } from './buckets/bucket-list.js'
import { BucketSettings } from './buckets/bucket-settings.js'
import { Field, Form, textIn } from './components/form.js'
import { Brand, Empty, Failure, Heading } from './components/layout.js'
import { Notices } from './components/notices.js'
import { messageOf } from './format.js'
import { HealthView } from './health/health-view.js'
import { KeyList } from './keys/key-list.js'
import { Folder } from './photos/folder.js'
import { UploadPanel } from './photos/upload-panel.js'
import { hrefOf, navigate, type Route, useRoute } from './route.js'
import { getJson, RequestError, setCredentials, signedInKey } from './server/requests.js'
import type { Session } from './server/responses.js'
import { SessionContext, useSession } from './session.js'

const refreshEveryMs = 15_000

export function App(): VNode {
  const route = useRoute()
  const [session, setSession] = useState<Session>()
  const [error, setError] = useState<string>()

  /** Forgets a key that the server refuses. */
  async function refresh(): Promise<void> {
    const key = signedInKey()
    try {
      const fresh = await getJson<Session>('session')
      if (key !== signedInKey()) return
      setSession(fresh)
      setError(undefined)
    } catch (thrown) {
      if (key !== signedInKey()) return
      if (key !== undefined && isWrongKey(thrown)) signOut()
      else setError(messageOf(thrown))
    }
  }

  useEffect(() => {
    void refresh()
    const timer = setInterval(() => !document.hidden && void refresh(), refreshEveryMs)
    return () => clearInterval(timer)
  }, [])

  const key = signedInKey()
  const needsKey = key === undefined && session?.hasKeys === true
  const isSigningIn =
    needsKey && (route.view === 'sign-in' || (session.isProtected && session.buckets.length === 0))
  const links = [
    ['Buckets', undefined, true],
    ['Keys', 'keys', session?.mayManageKeys],
    ['Health', 'health', session?.maySeeHealth],
  ] as const
  const current = route.view === 'settings' ? undefined : route.view
  return (
    <SessionContext.Provider value={session && { ...session, refresh }}>
      <header class="top">
        <Brand />
        {session !== undefined && !isSigningIn && (
          <>
            <nav aria-label="Main">
              {links.map(
                ([label, view, isShown]) =>
                  isShown === true && (
                    <a href={hrefOf({ view })} aria-current={view === current ? 'page' : undefined}>
                      {label}
                    </a>
                  ),
              )}
            </nav>
            <div class="account">
              <span class="soft">{key ?? (needsKey ? '' : 'Open server')}</span>
              {key !== undefined && (
                <button type="button" onClick={signOut}>
                  Sign out
                </button>
              )}
              {needsKey && (
                <a class="button" href={hrefOf({ view: 'sign-in' })}>
                  Sign in
                </a>
              )}
            </div>
          </>
        )}
      </header>
      <aside class="corner" aria-label="Activity">
        <Notices />
        <UploadPanel />
      </aside>
      <main>
        {session === undefined && error !== undefined && (
          <Failure message={error} onRetry={() => void refresh()} />
        )}
        {session !== undefined && (isSigningIn ? <SignIn route={route} /> : <View route={route} />)}
      </main>
    </SessionContext.Provider>
  )
}

function View({ route }: { route: Route }): VNode {
  const { buckets } = useSession()
  if (route.view === 'keys') return <KeyList />
  if (route.view === 'health') return <HealthView />
  if (route.bucket === undefined) return <BucketList />
  const bucket = buckets.find(({ name }) => name === route.bucket)
  if (bucket === undefined) {
    return (
      <>
        <Heading title="Bucket not found" />
        <Empty icon="bucket" title="There is no such bucket, or your key has no access to it">
          <a href="#">Show all buckets</a>
        </Empty>
      </>
    )
  }
  if (route.view === 'settings') return <BucketSettings key={bucket.name} bucket={bucket} />
  return <Folder key={`${bucket.name}/${route.folder ?? ''}`} bucket={bucket} route={route} />
}

function SignIn({ route }: { route: Route }): VNode {
  const { refresh } = useSession()
  async function signIn(form: FormData): Promise<void> {
    setCredentials({ accessKey: textIn(form, 'accessKey'), secretKey: textIn(form, 'secretKey') })
    try {
      await getJson('session')
    } catch (error) {
      setCredentials(null)
      throw isWrongKey(error) ? new Error('The access key or the secret key is wrong') : error
    }
    await refresh()
    if (route.view === 'sign-in') navigate({}, { replace: true })
  }
  return (
    <section class="card sign-in">
      <Heading title="Sign in" />
      <Form action="Sign in" onSubmit={signIn}>
        <Field label="Access key" name="accessKey" autocomplete="username" pattern="[ -~]+" required />
        <Field label="Secret key" name="secretKey" type="password" autocomplete="current-password" required />
      </Form>
      <p class="soft">
        Use an S3 key: the one in <code>BACKPACK_ACCESS_KEY</code>, or one from{' '}
        <code>backpack-cluster key create</code>. The secret stays in this tab.
      </p>
    </section>
  )
}

function isWrongKey(error: unknown): boolean {
  return error instanceof RequestError && ['InvalidAccessKeyId', 'SignatureDoesNotMatch'].includes(error.code)
}

/** Loading the page again drops all that the key has seen. */
function signOut(): void {
  setCredentials(null)
  location.reload()
}
