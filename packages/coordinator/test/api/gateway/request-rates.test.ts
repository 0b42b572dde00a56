import { describe, expect, test } from 'vitest'
import { RequestRates } from '../../../src/api/gateway/request-rates.js'

describe('rates', () => {
  test('decay as exponential averages over 1, 2 and 3 seconds', () => {
    let nowMs = 0
    const rates = new RequestRates(() => nowMs)
    // 10 requests a second of 100 bytes each, for a minute: the averages approach the actual rates.
    for (let request = 0; request < 600; request++) {
      nowMs += 100
      rates.count('get', 206, 100)
    }
    const { BPS = [], RPS = [] } = rates.describe()['get']?.RS['200'] ?? {}
    expect(RPS.map(Math.round)).toEqual([11, 10, 10])
    expect(BPS.map((rate) => Math.round(rate / 100))).toEqual([11, 10, 10])
    nowMs += 3_000
    const [one = 0, two = 0, three = 0] = rates.describe()['get']?.RS['200']?.RPS ?? []
    expect([one / RPS[0]!, two / RPS[1]!, three / RPS[2]!].map((part) => part.toFixed(2))).toEqual(
      [3, 1.5, 1].map((windows) => Math.exp(-windows).toFixed(2)),
    )
    nowMs += 60_000
    expect(rates.describe()['get']).toEqual({ RS: {} })
  })

  test('have an entry for every handler and for no other name', () => {
    const rates = new RequestRates()
    const before = Object.keys(rates.describe())
    for (const name of ['static', '__proto__', 'x'.repeat(100)]) rates.count(name, 404, 0)
    expect(Object.keys(rates.describe())).toEqual(before)
    expect(rates.describe()['/']?.RS['400']?.RPS[0]).toBeGreaterThan(2)
  })
})
