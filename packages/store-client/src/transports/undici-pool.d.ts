// undici's index loads everything that it has, which takes a tenth of a second. Its pool alone has no types of its own.
declare module 'undici/lib/dispatcher/pool.js' {
  import { Pool } from 'undici'
  export = Pool
}

// undici's own type omits that a connector returns its socket.
declare module 'undici/lib/core/connect.js' {
  import type { Socket } from 'node:net'
  import type { buildConnector } from 'undici'

  function newConnector(
    options: buildConnector.BuildOptions,
  ): (...args: Parameters<buildConnector.connector>) => Socket
  export = newConnector
}
