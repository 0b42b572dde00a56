// The Lua scripts that Redis runs. Each script is atomic. All except `claim`, `look` and `peek` do nothing if the token is not the one
// that this process set last. So Redis itself refuses late commands, also after it was restored from an older state.

/**
 * Takes over the map. KEYS registry, token, marker, files of 2013; ARGV store id, prefix, new token. Returns 'claimed' and the fields
 * of the marker and the token before, or 'taken' with the id and prefix of the other store, or '2013'. The first command changes
 * nothing: a Redis that is out of memory checks only the first write of a script, and this one is always allowed.
 */
const claim = `
redis.call('HDEL', KEYS[3], '')
local stores = redis.call('HGETALL', KEYS[1])
for at = 1, #stores, 2 do
  local shorter = math.min(#stores[at + 1], #ARGV[2])
  if stores[at] ~= ARGV[1] and stores[at + 1]:sub(1, shorter) == ARGV[2]:sub(1, shorter) then
    return { 'taken', stores[at], stores[at + 1] }
  end
end
if redis.call('TYPE', KEYS[4]).ok == 'hash' then return { '2013' } end
local before = redis.call('GET', KEYS[2]) or ''
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
redis.call('SET', KEYS[2], ARGV[3])
return { 'claimed', redis.call('HGETALL', KEYS[3]), before }
`

/** KEYS token, marker. Returns the token and the fields of the marker. */
const look = `return { redis.call('GET', KEYS[1]) or '', redis.call('HGETALL', KEYS[2]) }`

/**
 * Points names to their needles. With a new token, it also moves the marker of a volume. KEYS token, marker, blobs …; ARGV token,
 * new token or '', volume id, marker value, locations …. Returns 1, or 0 if the token is another one.
 */
const publish = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
for at = 3, #KEYS do redis.call('SET', KEYS[at], ARGV[at + 2]) end
if ARGV[2] ~= '' then
  redis.call('HSET', KEYS[2], ARGV[3], ARGV[4])
  redis.call('SET', KEYS[1], ARGV[2])
end
return 1
`

/** Deletes the marker. With a codec sample it also starts a new one. KEYS token, marker; ARGV token, sample or ''. */
const resetMarker = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[2])
if ARGV[2] ~= '' then redis.call('HSET', KEYS[2], 'codec', ARGV[2]) end
return 1
`

/** Deletes the marker of one volume. KEYS token, marker; ARGV token, volume id. */
const forgetVolume = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('HDEL', KEYS[2], ARGV[2])
return 1
`

/** Returns the beginning of each string, and '' for keys of other types. KEYS any; ARGV the number of bytes. */
const peek = `
local values = {}
for at = 1, #KEYS do
  local value = redis.pcall('GETRANGE', KEYS[at], 0, ARGV[1] - 1)
  values[at] = type(value) == 'string' and value or ''
end
return values
`

/** Deletes those keys that still have the given value. KEYS token, blobs …; ARGV token, values …. */
const forget = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
for at = 2, #KEYS do
  if redis.call('GET', KEYS[at]) == ARGV[at] then redis.call('DEL', KEYS[at]) end
end
return 1
`

export const scripts = { claim, look, publish, resetMarker, forgetVolume, peek, forget } as const

export type ScriptName = keyof typeof scripts
