// Assembles a small WebAssembly module (core specification 2.0, chapter 5), so that SIMD code needs neither a compiler nor a binary file.
// An instruction is a function of its operands, as in the folded text format.

export type Code = number | readonly Code[]

/** It takes integers and returns nothing. Its variables are numbered in this order: parameters, integers, vectors. */
export interface WasmFunction {
  readonly parameters: number
  readonly integers: number
  readonly vectors: number
  readonly body: Code
}

export interface WasmInstance {
  readonly exports: Readonly<Record<string, unknown>>
}

/** Its types come only with those of browsers. */
export const wasm = (globalThis as unknown as { WebAssembly: Wasm }).WebAssembly
interface Wasm {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => WasmInstance
  readonly Memory: new () => { readonly buffer: ArrayBuffer }
  readonly Table: new () => { get(slot: number): unknown; set(slot: number, value: unknown): void }
}

const i32Type = 0x7f
const v128Type = 0x7b
const noResult = 0x40
const end = 0x0b

const scalar =
  (...opcode: Code[]) =>
  (...operands: Code[]): Code => [operands, opcode]
const vector = (opcode: number, ...immediates: Code[]) => scalar(0xfd, leb(opcode), immediates)
/** The zero promises no alignment. */
const access =
  (opcode: number, ...lane: number[]) =>
  (offset: number, ...operands: Code[]) =>
    vector(opcode, 0, leb(offset), lane)(...operands)

export const get = (variable: number): Code => [0x20, variable]
export const set = (variable: number, value: Code): Code => [value, 0x21, variable]
export const when = (condition: Code, ...body: Code[]): Code => [condition, 0x04, noResult, body, end]
export const doWhile = (body: Code, condition: Code): Code => [0x03, noResult, body, condition, 0x0d, 0, end]

export const i32 = {
  /** Not negative. */
  of: (value: number): Code => [0x41, leb(value)],
  isBelow: scalar(0x49),
  add: scalar(0x6a),
  sub: scalar(0x6b),
  mul: scalar(0x6c),
  shl: scalar(0x74),
}

/** A load takes an offset and an address, and a store also the vector. */
export const v128 = {
  load: access(0x00),
  load32Splat: access(0x09),
  load32Zero: access(0x5c),
  load64Zero: access(0x5d),
  store: access(0x0b),
  store32: access(0x5a, 0),
  store64: access(0x5b, 0),
  or: vector(0x50),
  anyTrue: vector(0x53),
}

export const i8x16 = { narrowUnsigned: vector(0x66) }

export const i16x8 = {
  splat: vector(0x10),
  /** The first four lanes of two vectors, in turn. */
  interleave: vector(0x0d, [0, 1, 16, 17, 2, 3, 18, 19, 4, 5, 20, 21, 6, 7, 22, 23]),
  narrowSigned: vector(0x85),
  narrowUnsigned: vector(0x86),
  extendLowUnsigned: vector(0x89),
  minUnsigned: vector(0x97),
}

export const i32x4 = {
  splat: vector(0x11),
  extendLowUnsigned: vector(0xa9),
  shrSigned: vector(0xac),
  add: vector(0xae),
  /** Multiplies 16-bit lanes, and adds the products in pairs. */
  dot: vector(0xba),
}

/** The module imports `host.memory`, and exports each function under its index. */
export function assemble(functions: readonly WasmFunction[]): Uint8Array {
  const each = (encode: (one: WasmFunction, index: number) => Code) => list(functions.map(encode))
  const types = each(({ parameters }) => [0x60, list(Array(parameters).fill(i32Type)), list([])])
  const imports = list([[name('host'), name('memory'), 0x02, 0, 0]])
  const signatures = each((_, index) => index)
  const exports = each((_, index) => [name(String(index)), 0x00, index])
  const bodies = each(({ integers, vectors, body }) =>
    sized([2, integers, i32Type, vectors, v128Type, body, end]),
  )
  const sections = Object.entries({ 1: types, 2: imports, 3: signatures, 7: exports, 10: bodies })
  const preamble = [...Buffer.from('\0asm'), 1, 0, 0, 0]
  return Uint8Array.from(flatten([preamble, sections.map(([id, content]) => [Number(id), sized(content)])]))
}

/** Signed LEB128 of a number that is not negative, which is also valid where an unsigned one is expected. */
function leb(value: number): Code {
  return value < 0x40 ? value : [(value & 0x7f) | 0x80, leb(value >>> 7)]
}

function list(items: readonly Code[]): Code {
  return [leb(items.length), items]
}

function name(text: string): Code {
  return list([...Buffer.from(text)])
}

function sized(code: Code): Code {
  return list(flatten(code))
}

function flatten(code: Code): number[] {
  return typeof code === 'number' ? [code] : code.flatMap(flatten)
}
