// Restricts the znodes of a cluster to those who know its secret. ZooKeeper's ACLs are not inherited, so the data of the root lists the
// admitted logins, and every new znode gets that list. See docs/design/formats/zookeeper-access.md.
import { codeOf, type Secret } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import { createHash, scrypt } from 'node:crypto'
import { promisify } from 'node:util'
import * as z from 'zod'
import type { TreeAccess } from '../cluster-tree.js'
import type { ZooKeeperRequests } from './requests.js'

const user = 'backpack'
const salt = 'backpack-zookeeper-login-1'
const znodesAtOnce = 100
const rootSchema = z.object({ admits: z.array(z.string()) }).catch({ admits: [] })

/** `user:password` for the scheme `digest`. ZooKeeper keeps only a SHA-1 of it, so scrypt has to make each guess of the secret expensive. */
export async function loginOf(secret: Secret): Promise<string> {
  const key = await promisify<string, string, number, Buffer>(scrypt)(secret.reveal(), salt, 32)
  return `${user}:${key.toString('hex')}`
}

/** The id by which an ACL names a login. */
export function digestOf(login: string): string {
  return `${user}:${createHash('sha1').update(login).digest('base64')}`
}

export class ZooKeeperAccess implements TreeAccess {
  readonly secret: Secret
  readonly #requests: ZooKeeperRequests
  readonly #root: string

  constructor(requests: ZooKeeperRequests, root: string, secret: Secret) {
    this.secret = secret
    this.#requests = requests
    this.#root = root
  }

  async isOpen(): Promise<boolean> {
    return (await this.#admitted()).length === 0
  }

  async restrict({ keepsOthers = false } = {}): Promise<void> {
    const others = keepsOthers ? await this.#admitted() : []
    if (keepsOthers && others.length === 0) return
    const own = (await Promise.all(this.secret.all.map(loginOf))).map(digestOf)
    const admits = [...new Set([...others, ...own])].sort()
    await this.#requests.setAcl(this.#root, admits)
    await this.#requests.set(this.#root, Buffer.from(JSON.stringify({ admits })), -1)
    // A znode is restricted before its children are listed, so a process without the secret cannot add one unnoticed.
    const waiting = await this.#childrenOf(this.#root)
    while (waiting.length > 0) {
      const below = waiting.splice(-znodesAtOnce).map(async (path) => {
        await this.#restrictOne(path, admits)
        return this.#childrenOf(path)
      })
      for (const path of (await Promise.all(below)).flat()) waiting.push(path)
    }
  }

  /** It admits whom the root admits. So a process with a wrong secret creates nothing that the others cannot read. */
  async create(path: string, data: Buffer, ephemeral: boolean): Promise<void> {
    const admits = await this.#admitted()
    await this.#requests.create(path, data, { ephemeral, admits })
    // A restriction that has begun meanwhile may have passed the parent already. After a failure, the next start makes up for this.
    await this.#admitted()
      .then((now) => (now.join() === admits.join() ? undefined : this.#restrictOne(path, now)))
      .catch(() => undefined)
  }

  /** Empty while the root is open. */
  async #admitted(): Promise<string[]> {
    const root = await this.#requests.get(this.#root)
    return rootSchema.parse(parseJson(root?.data.toString() ?? '')).admits
  }

  async #restrictOne(path: string, admits: readonly string[]): Promise<void> {
    await this.#requests.setAcl(path, admits).catch((error: unknown) => {
      if (codeOf(error) !== 'NODE_MISSING') throw error
    })
  }

  async #childrenOf(path: string): Promise<string[]> {
    const names = (await this.#requests.children(path)) ?? []
    return names.map((name) => `${path === '/' ? '' : path}/${name}`).filter((each) => each !== '/zookeeper')
  }
}
