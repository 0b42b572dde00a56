// The types that the benchmarks share.
import type { Scope } from './scope.mjs'

export type { Scope }
export type Say = (text: string) => void
export type Pool = readonly Buffer[]
export type ProgramName =
  | 'redis'
  | 'zookeeper'
  | 'nginx'
  | 'openssl'
  | 'wrk'
  | 'vmtouch'
  | 'imgproxy'
  | 'seaweedfs'
  | 'garage'
  | 'minio'
  | 'ipx'
  | 's3-clients'
  | 'boto3'
  | 'curl'
  | 'haproxy'
  | 'namespaces'
export type Flags = Record<string, string | undefined>
export type Stoppable = { stop(): Promise<unknown> }
export type Server = Stoppable & { port: number; pids: number[]; label: string }
/** `pids` are all processes that work for its requests, and `stores` are those that get its uploads. */
export type Endpoint = Omit<Server, 'stop'> & { stores: Server[]; prefix?: string }
/** The blobs first … first + count − 1 of a server. */
export type Blobs = { port: number; first?: number; count: number }
/** The bounds of a ratio, or of a value where there is nothing to compare with. */
export type Goal = { most?: number; least?: number }
/** `voids` are the reasons of the attempts that were discarded. */
export type Runs<Field extends string> = readonly (Record<Field, number> & { voids?: string[] })[]
/** `key` is that of its row, for --only. */
export type Heading = { key: string; work: string; unit: string; goal?: Goal | undefined }
/** One line of the table. `value` is what the goal is about: the ratio, or `ours`. */
export type Line = Heading & {
  ours: number
  theirs?: number
  value: number
  against?: string
  notes: string[]
}
export type Report = { lines: Line[]; failures?: { key: string; reason: string }[] }
export type Room = { memoryBytes: number; diskBytes: number }
/** `work` is a directory on disk, and `pool` has the bodies of the blobs. */
export type Session = { work: string; pool: Pool; say: Say }
/** `seconds` is the length of one run, and `earlier` is another checkout to compare with. */
export type Context = Session & { blobs: number; runs: number; seconds: number; earlier?: string | undefined }
/** `uploads` is the most that one run stores, so that a faster server does not need more disk space. */
export type UploadContext = Context & { uploads: number }
export type ClusterContext = Context & { connections: number }
export type Measure = (context: UploadContext & { names: number }, scope: Scope) => Promise<Line[]>
export type MeasureCluster = (
  context: ClusterContext & UploadContext & { refill: number; rewound: number },
  scope: Scope,
) => Promise<Line[]>

export interface Bench<Options, System> {
  usage: string
  footnote: string
  /** The flags that take a value, with their defaults. */
  flags: Flags
  /** Throws with a message for the user. */
  parse(values: Flags): Options
  programs(options: Options): ProgramName[]
  /** The most that it will use. It does not start on a machine that has less free. */
  needs?(options: Options): Room
  /** What is reported instead of the options. */
  settings?(options: Options): object
  startSystem?(session: Session, scope: Scope, options: Options): Promise<System>
  measure(context: Options & Session & { system: System }): Promise<Report>
}
