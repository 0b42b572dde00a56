// Signs in, and shows the view that the URL names.
import type { VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import { BucketList } from './buckets/bucket-list.js'
import { BucketSettings } from './buckets/bucket-settings.js'
import { ask, Dialogs } from './components/dialog.js'
import { Field, Form, textIn } from './components/form.js'
import { Button, Empty, Failure, Heading, Link, TopBar } from './components/layout.js'
import { Notices } from './components/notices.js'
import { AlarmBanners } from './health/alarm-banners.js'
import { HealthView } from './health/health-view.js'
import { hasUnfinishedWork, useChanges, useEvent } from './hooks.js'
import { KeyList } from './keys/key-list.js'
import { Folder } from './photos/folder.js'
import { UploadPanel } from './photos/upload-panel.js'
import { currentRoute, navigate, type Route } from './route.js'
import { Tasks } from './selection/tasks.js'
import { signedInKey } from './server/requests.js'
import { currentSession, explainSignOut, refreshSession, sessionState, signIn, signOut } from './session.js'
import { UsageView } from './usage/usage-view.js'

const refreshEveryMs = 15_000

export function App(): VNode {
  useChanges(window, 'hashchange')
  useChanges(sessionState)
  useEvent(window, 'focus', () => void refreshSession())
  useEffect(() => {
    explainSignOut()
    void refreshSession()
    const timer = setInterval(() => !document.hidden && void refreshSession(), refreshEveryMs)
    return () => clearInterval(timer)
  }, [])
  const route = currentRoute()
  const { session, error } = sessionState.value
  const needsKey = signedInKey() === undefined && session?.hasKeys === true
  const isSigningIn =
    needsKey && (route.view === 'sign-in' || (session.isProtected && session.buckets.length === 0))
  return (
    <>
      <TopBar>{session && !isSigningIn && <Menu view={route.view} />}</TopBar>
      <aside class="corner" aria-label="Activity">
        <Notices />
        <Tasks />
        <UploadPanel />
      </aside>
      <main>
        {!session && <Failure message={error} onRetry={() => void refreshSession()} />}
        {session?.maySeeHealth === true && route.view !== 'health' && <AlarmBanners {...route} />}
        {session && (isSigningIn ? <SignIn /> : <View route={route} />)}
      </main>
      <Dialogs />
    </>
  )
}

function Menu({ view }: Route): VNode {
  const { hasKeys, mayManageKeys, maySeeHealth, maySeeTraffic } = currentSession()
  const key = signedInKey()
  return (
    <>
      <nav aria-label="Main">
        <Link to={{}} label="Buckets" isCurrent={!['keys', 'usage', 'health'].includes(view ?? '')} />
        {mayManageKeys && <Link to={{ view: 'keys' }} label="Keys" isCurrent={view === 'keys'} />}
        {maySeeTraffic && <Link to={{ view: 'usage' }} label="Usage" isCurrent={view === 'usage'} />}
        {maySeeHealth && <Link to={{ view: 'health' }} label="Health" isCurrent={view === 'health'} />}
      </nav>
      <div class="account">
        <span class="soft">{key ?? (hasKeys ? '' : 'Open server')}</span>
        {key !== undefined && <Button label="Sign out" onClick={askToSignOut} />}
        {key === undefined && hasKeys && <Link to={{ view: 'sign-in' }} label="Sign in" kind="button" />}
      </div>
    </>
  )
}

function askToSignOut(): void {
  if (!hasUnfinishedWork()) return signOut()
  const effect = <p>Work is still in progress. It stops where it is, and cannot be undone from here.</p>
  ask('Sign out?', { action: 'Sign out', kind: 'destructive', onSubmit: async () => signOut() }, effect)
}

function View({ route }: { route: Route }): VNode {
  if (route.view === 'keys') return <KeyList />
  if (route.view === 'health') return <HealthView />
  if (route.view === 'usage') return <UsageView route={route} />
  if (route.bucket === undefined) return <BucketList />
  const bucket = currentSession().buckets.find(({ name }) => name === route.bucket)
  if (bucket && route.view === 'settings') return <BucketSettings key={bucket.name} bucket={bucket} />
  if (bucket)
    return <Folder key={`${route.view} ${bucket.name}/${route.folder ?? ''}`} bucket={bucket} route={route} />
  return (
    <>
      <Heading title="Bucket not found" />
      <Empty icon="bucket" title="There is no such bucket, or your key has no access to it">
        <Link to={{}} label="Show all buckets" />
      </Empty>
    </>
  )
}

function SignIn(): VNode {
  async function submit(form: FormData): Promise<void> {
    await signIn({ accessKey: textIn(form, 'accessKey'), secretKey: textIn(form, 'secretKey') })
    if (currentRoute().view === 'sign-in') navigate({}, { replace: true })
  }
  return (
    <section class="card sign-in">
      <Heading title="Sign in" />
      <Form action="Sign in" onSubmit={submit}>
        <Field label="Access key" name="accessKey" autocomplete="username" pattern="[ -~]+" required />
        <Field label="Secret key" name="secretKey" type="password" autocomplete="current-password" required />
      </Form>
      <p class="soft">
        Use an S3 key: the one in <code>BACKPACK_ACCESS_KEY</code>, or one from{' '}
        <code>backpack key create</code> (in a cluster, <code>backpack-cluster</code>). The secret stays in
        this tab.
      </p>
    </section>
  )
}
