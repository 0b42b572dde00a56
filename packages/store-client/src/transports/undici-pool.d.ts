// undici's index loads everything that it has, which takes a tenth of a second. Its pool alone has no types of its own.
declare module 'undici/lib/dispatcher/pool.js' {
  import { Pool } from 'undici'
  export = Pool
}
