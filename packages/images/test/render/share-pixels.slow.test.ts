import { readFileSync } from 'node:fs'
import sharp from 'sharp'
import { expect, onTestFinished, test, vi } from 'vitest'
import { KeptPixels } from '../../src/child/kept-pixels.js'
import type { Picture, SharedPhoto } from '../../src/job.js'
import type { Limits } from '../../src/limits.js'
import type { KeptReport } from '../../src/pool/messages.js'
import { render } from '../../src/render/render.js'
import type { Variant } from '../../src/variant.js'
import { picture } from '../fixtures/altered-pictures.js'
import { heicGrid } from '../fixtures/heic-files.js'

const limits = {
  workMs: 600_000,
  memoryBytesMax: 1024 ** 3,
  originalPixelsMax: 40_000_000,
  madePixelsMax: 40_000_000,
} as Limits
const size = { width: 1_200, height: 901 }
const fish = readFileSync(
  new URL('../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url),
)
/** The grain shows any loss of sharpness. */
const grainy = () => {
  const noise = { type: 'gaussian', mean: 128, sigma: 30 } as const
  const create = { ...size, channels: 3, background: 'black', noise } as const
  return sharp(fish)
    .resize(size)
    .composite([{ input: { create }, blend: 'overlay' }])
    .removeAlpha()
}
const jpeg = await grainy().jpeg({ quality: 95 }).toBuffer()
const heic = heicGrid({ ...size, tiles: [picture('display-p3.heic')] })

function variant(width: number, more: Partial<Variant> = {}): Variant {
  return { width, height: undefined, fit: 'max', quality: 100, format: 'png', negotiates: false, ...more }
}

/** Works as a child process does. Its pixels expire only when the test advances the timers. */
function childProcess(own: Partial<Limits> = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const reports: KeptReport[] = []
  const kept = new KeptPixels((report) => reports.push(report))
  const make = async (original: Buffer, output: Variant, photo?: Partial<SharedPhoto>) => {
    const job = {
      original,
      output,
      limits: { ...limits, ...own },
      photo: photo && { id: 'a', version: '1', ...photo },
    }
    return ((await render(job, () => undefined, kept.keeperFor(job))) as Picture).data
  }
  const keptIds = () => reports.at(-1)?.kept.map(([id]) => id)
  return { make, keptIds, causes: () => reports.map(({ cause }) => cause).join(' ') }
}

async function compared(wanted: Buffer, found: Buffer) {
  const [one, other] = await Promise.all(
    [wanted, found].map((each) =>
      sharp(each).toColourspace('srgb').raw().toBuffer({ resolveWithObject: true }),
    ),
  )
  expect(other!.info).toEqual(one!.info)
  const detailOf = ({ data, info }: NonNullable<typeof one>) =>
    data.reduce((sum, value, at) => sum + Math.abs(value - (data[at + info.channels] ?? value)), 0)
  const difference = one!.data.reduce((sum, value, at) => sum + Math.abs(value - other!.data[at]!), 0)
  return { difference: difference / one!.data.length, sharpness: detailOf(other!) / detailOf(one!) }
}

const widths = [100, 400, 600].map((width) => variant(width))
const edited = [
  variant(580),
  variant(300, { height: 300, fit: 'crop' }),
  variant(200, { edits: { rect: [300, 300, 600, 600], flip: 'h' } }),
]

test.for([
  ['JPEG', () => jpeg, widths],
  ['JPEG, with edits', () => jpeg, [...widths, ...edited]],
  [
    'turned JPEG in Display P3',
    () => grainy().withMetadata({ orientation: 6 }).withIccProfile('p3').jpeg().toBuffer(),
    widths,
  ],
  ['translucent PNG', () => grainy().ensureAlpha(0.5).png({ compressionLevel: 0 }).toBuffer(), widths],
  ['HEIC', () => heic, [...widths, ...edited]],
] as const)(
  'variants that wait together share one decode, and look the same (%s)',
  async ([, fileOf, all]) => {
    const original = await fileOf()
    const { make, causes } = childProcess()
    const lossless = await make(original, variant(size.width))
    for (const [at, each] of all.entries()) {
      const shared = await make(original, each, { upcoming: all.slice(at + 1) })
      const ideal = await make(lossless, each)
      const [own, separate] = [
        await compared(ideal, shared),
        await compared(ideal, await make(original, each)),
      ]
      expect(own.difference, JSON.stringify(each)).toBeLessThan(separate.difference + 1.5)
      expect(own.sharpness, JSON.stringify(each)).toBeGreaterThan(0.97 * Math.min(1, separate.sharpness))
    }
    expect(causes()).toBe(`decoded${' reused'.repeat(all.length - 1)}`)
  },
)

test('only slow formats are kept for a width that is not waiting yet', async () => {
  const avif = await sharp(fish).resize(size).avif({ effort: 0 }).toBuffer()
  for (const [original, second] of [
    [jpeg, 'decoded'],
    [heic, 'reused'],
    [avif, 'reused'],
  ] as const) {
    const { make, causes } = childProcess()
    for (const width of [100, 1_000]) await make(original, variant(width), {})
    expect(causes()).toBe(`decoded ${second}`)
  }
})

test('pixels with too little detail are not used', async () => {
  const { make, causes } = childProcess()
  await make(jpeg, variant(100), { upcoming: [variant(300)] })
  expect((await make(jpeg, variant(250), {})).equals(await make(jpeg, variant(250)))).toBe(true)
  expect(causes()).toBe('decoded decoded')
})

test('a stretched variant does not distort the crop that shares its decode', async () => {
  const { make, causes } = childProcess()
  const crop = variant(100, { height: 100, fit: 'crop' })
  await make(jpeg, variant(600, { height: 200, fit: 'scale' }), { upcoming: [crop] })
  const { difference } = await compared(await make(jpeg, crop), await make(jpeg, crop, {}))
  expect(difference).toBeLessThan(12)
  expect(causes()).toBe('decoded reused')
})

test('pixels belong to one version of one object, and those of an upload to the version with its bytes', async () => {
  const other = await sharp(jpeg).flop().toBuffer()
  const causeAfter = async (first: Partial<SharedPhoto>, ...later: [Buffer, Partial<SharedPhoto>][]) => {
    const { make, causes } = childProcess()
    await make(jpeg, variant(10), { ...first, upcoming: [variant(100)] })
    for (const [original, photo] of later) await make(original, variant(20), photo)
    return causes().replace('decoded ', '')
  }
  const upload = { version: undefined }
  expect(await causeAfter({}, [jpeg, { id: 'b' }], [jpeg, {}], [jpeg, { version: '2' }])).toBe(
    'decoded reused decoded',
  )
  expect(await causeAfter({}, [jpeg, upload])).toBe('decoded')
  expect(await causeAfter(upload, [jpeg, {}], [jpeg, { version: '2' }])).toBe('reused decoded')
  expect(await causeAfter(upload, [other, {}])).toBe('decoded')
})

test('a waiting variant that must fail, or is too large to keep, does not affect the others', async () => {
  const { make, causes } = childProcess({ memoryBytesMax: 32 * 1024 ** 2 })
  const upcoming = [variant(10, { edits: { rect: [5_000, 0, 10, 10] } }), variant(1_200), variant(200)]
  await make(jpeg, variant(100), { upcoming })
  for (const each of [variant(200), variant(1_200)]) await make(jpeg, each, {})
  expect(causes()).toBe('decoded reused decoded')
})

test('pixels stay within an eighth of the memory limit, and for ten seconds after their last use', async () => {
  const { make, keptIds } = childProcess({ memoryBytesMax: 8 * 2.5 * (jpeg.length + 3 * 300 * 225) })
  const use = (id: string) => make(jpeg, variant(100), { id, upcoming: [variant(300)] })
  for (const id of ['a', 'b', 'a', 'c']) await use(id)
  expect(keptIds()).toEqual(['a', 'c'])
  vi.advanceTimersByTime(9_000)
  await use('a')
  vi.advanceTimersByTime(1_000)
  expect(keptIds()).toEqual(['a'])
  vi.advanceTimersByTime(9_000)
  expect(keptIds()).toEqual([])
})

test('each variant gets its own watermark, and kept pixels have none', async () => {
  const markedWith = async (background: string) => {
    const image = await sharp({ create: { width: 8, height: 8, channels: 3, background } })
      .png()
      .toBuffer()
    const mark = {
      image,
      position: 'center',
      size: 0.5,
      opacity: 1,
      tile: false,
      digest: background,
    } as const
    return variant(200, { mark, edits: { markName: background } })
  }
  const all = [await markedWith('red'), await markedWith('blue'), variant(200)]
  const { make, causes } = childProcess()
  for (const each of all) {
    const shared = await make(jpeg, each, { upcoming: [variant(200)] })
    expect((await compared(await make(jpeg, each), shared)).difference).toBe(0)
  }
  expect(causes()).toBe('decoded reused reused')
})
