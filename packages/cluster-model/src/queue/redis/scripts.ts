// The Lua scripts of the queue. Each is atomic on its Redis server and uses that server's clock. KEYS[1] is the queue's key. The
// other keys are made from it, so the servers may not be a Redis Cluster. Scripts return flat lists, which the comments describe.
import {
  beginRepair,
  dropOld,
  endRepair,
  figures,
  isSigned,
  listParked,
  mark,
  markUsed,
  park,
  pause,
  requireRepair,
  retry,
  sign,
} from './maintenance-scripts.js'

/** Every script of the queue begins with this: the names of the keys, the server's clock, and shared functions. */
const scriptPrelude = `
local key = KEYS[1]
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)
local function own(to) return key .. ':tasks:' .. to end
local function later(to) return key .. ':later:' .. to end
local function leased(to) return key .. ':leased:' .. to end
local targets = key .. ':targets'
local attempts = key .. ':attempts'
local begun = key .. ':begun'
local parked = key .. ':parked'
local reasons = key .. ':parked-reasons'
local paused = key .. ':paused'
local failing = key .. ':failing'
local needsRepair = key .. ':needs-repair'
local repairing = key .. ':repairing'
local bell = key .. ':bell'

-- The set that holds a task, its score, and whether it is another server's turn first.
local function find(to, member)
  local score = redis.call('ZSCORE', own(to), member)
  if score then return own(to), score, false end
  score = redis.call('ZSCORE', later(to), member)
  if score then return later(to), score, true end
end

-- Before a task's score is moved for the first time: when it was queued.
local function noteQueued(member, score, turnMs)
  redis.call('ZADD', begun, 'NX', score - turnMs, member)
end

local function forget(to, member)
  local removed = redis.call('ZREM', own(to), member) + redis.call('ZREM', later(to), member)
  redis.call('ZREM', leased(to), member)
  redis.call('ZREM', begun, member)
  redis.call('HDEL', attempts, member)
  return removed > 0
end

-- Wakes one of the replicators that wait. If none does, the next one finds it.
local function ring()
  if redis.call('EXISTS', bell) == 0 then
    redis.call('RPUSH', bell, '')
    redis.call('PEXPIRE', bell, 60000)
  end
end

local function queue(to, turnMs, member)
  if turnMs == 0 then ring() end
  redis.call('ZADD', turnMs == 0 and own(to) or later(to), now + turnMs, member)
  redis.call('SADD', targets, to)
end

local function unpark(member)
  if redis.call('ZREM', parked, member) == 0 then return false end
  redis.call('HDEL', reasons, member)
  return true
end
`

// A server that has reached `maxmemory` looks only at the first write of a script. If that one could allocate memory, the script
// fails. Otherwise everything after it is allowed. Both lines below change nothing: there is no such key. Redis 7 has flags for
// this (`#!lua flags=allow-oom`), but Redis 6 treats them as an error in the script.

const writesUnlessFull = `redis.call('ZADD', key .. ':none', 'XX', 0, '')\n`

const writesAlways = `redis.call('ZREM', key .. ':none', '')\n`

/** ARGV: maximum of tasks per target, maximum of ms that it may fail, then for each task: to, this server's deferral in ms, member. */
const push = `
for at = 3, #ARGV, 3 do
  local to, turnMs, member = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
  if not find(to, member) and redis.call('HEXISTS', needsRepair, to) == 0 then
    local since = redis.call('HGET', failing, to)
    local count = redis.call('ZCARD', own(to)) + redis.call('ZCARD', later(to))
    if count >= tonumber(ARGV[1]) or (since and now - since > tonumber(ARGV[2])) then
      redis.call('HSET', needsRepair, to, now)
    else
      unpark(member)
      queue(to, turnMs, member)
    end
  end
end
return 1
`

/**
 * After a push that the first server did not respond to. ARGV, for each task: to, this server's deferral in ms, member. A deferred
 * task becomes due now. One that was claimed before is left alone.
 */
const hasten = `
for at = 1, #ARGV, 3 do
  local to, member = ARGV[at], ARGV[at + 2]
  local score = redis.call('ZSCORE', later(to), member)
  if score and not redis.call('ZSCORE', begun, member) then
    redis.call('ZREM', later(to), member)
    redis.call('ZADD', own(to), score - ARGV[at + 1], member)
    ring()
  end
end
return 1
`

/**
 * ARGV: limit, lease in ms, a random seed, the deferral in ms between consecutive servers, maximum of members of a set in the 2013
 * format, then the targets to skip.
 * Returns two lists. The first has for each task: member, to, attempts, queued at, 1 when another server is first in order. The
 * second has members of a set in the 2013 format.
 */
const claim = `
local except = {}
for at = 6, #ARGV do except[ARGV[at]] = true end
local open = {}
for _, to in ipairs(redis.call('SMEMBERS', targets)) do
  local untilMs = redis.call('HGET', paused, to)
  if untilMs and tonumber(untilMs) <= now then
    redis.call('HDEL', paused, to)
    untilMs = false
  end
  if redis.call('EXISTS', own(to), later(to)) == 0 then
    redis.call('SREM', targets, to)
  elseif not untilMs and not except[to] then
    open[#open + 1] = to
  end
end
math.randomseed(tonumber(ARGV[3]))
for at = #open, 2, -1 do
  local other = math.random(at)
  open[at], open[other] = open[other], open[at]
end
local left = tonumber(ARGV[1])
local untilMs = now + ARGV[2]
local taken = {}
local function take(setOf, share, turnMs)
  for _, to in ipairs(open) do
    if left <= 0 then return end
    local set = setOf(to)
    local due = redis.call('ZRANGEBYSCORE', set, '-inf', now, 'WITHSCORES', 'LIMIT', 0, math.min(share, left))
    for at = 1, #due, 2 do
      local member = due[at]
      noteQueued(member, due[at + 1], turnMs)
      redis.call('ZADD', set, untilMs, member)
      redis.call('ZADD', leased(to), untilMs, member)
      taken[#taken + 1] = member
      taken[#taken + 1] = to
      taken[#taken + 1] = redis.call('HGET', attempts, member) or '0'
      taken[#taken + 1] = redis.call('ZSCORE', begun, member)
      taken[#taken + 1] = turnMs == 0 and '0' or '1'
      left = left - 1
    end
  end
end
local share = math.ceil(left / math.max(1, #open))
local turnMs = tonumber(ARGV[4])
redis.call('DEL', bell)
take(own, share, 0)
take(own, left, 0)
take(later, share, turnMs)
take(later, left, turnMs)
-- There may be more for others.
if left <= 0 then ring() end
local old = {}
if redis.call('TYPE', key).ok == 'set' then old = redis.call('SRANDMEMBER', key, ARGV[5]) end
return { taken, old }
`

/**
 * ARGV, for each task: to, member. Returns for each task 2 when it is parked here or this server is first in order, 1 when it is
 * deferred here, else 0.
 */
const holds = `
local found = {}
for at = 1, #ARGV, 2 do
  local set, _, isLater = find(ARGV[at], ARGV[at + 1])
  if redis.call('ZSCORE', parked, ARGV[at + 1]) or (set and not isLater) then found[#found + 1] = 2
  else found[#found + 1] = set and 1 or 0 end
end
return found
`

/**
 * ARGV: failures so far or '', then for each task: to, delay in ms, this server's deferral in ms, member. The task is due again
 * after both times.
 */
const release = `
for at = 2, #ARGV, 4 do
  local to, delayMs, turnMs, member = ARGV[at], ARGV[at + 1], ARGV[at + 2], ARGV[at + 3]
  local set, score, isLater = find(to, member)
  if set then
    if not isLater then turnMs = 0 end
    noteQueued(member, score, turnMs)
    redis.call('ZADD', set, now + delayMs + turnMs, member)
    redis.call('ZREM', leased(to), member)
    if ARGV[1] ~= '' then redis.call('HSET', attempts, member, ARGV[1]) end
  end
end
return 1
`

/**
 * ARGV: lease in ms, then for each task: to, this server's deferral in ms, member. A server where it was not claimed holds it back
 * as well.
 */
const renew = `
for at = 2, #ARGV, 3 do
  local to, turnMs, member = ARGV[at], ARGV[at + 1], ARGV[at + 2]
  local set, score, isLater = find(to, member)
  if set then
    local isLeased = redis.call('ZSCORE', leased(to), member)
    noteQueued(member, score, isLater and turnMs or 0)
    local untilMs = now + ARGV[1] + ((isLater and not isLeased) and turnMs or 0)
    if tonumber(score) < untilMs then
      redis.call('ZADD', set, untilMs, member)
      if isLeased then redis.call('ZADD', leased(to), untilMs, member) end
    end
  end
end
return 1
`

/** ARGV, for each task: to, member. */
const complete = `
for at = 1, #ARGV, 2 do
  forget(ARGV[at], ARGV[at + 1])
  -- A node where something was done answers.
  redis.call('HDEL', failing, ARGV[at])
end
return 1
`

/** These add something that was not there. So a full server must refuse them. */
const adding = { push }

/** These must still run when the server is full, because only they make room. What they write in addition is small. */
const working = {
  /** As `push`, for tasks in the 2013 format that are on this server already. */
  move: push,
  hasten,
  claim,
  release,
  renew,
  complete,
  park,
  retry,
  pause,
  mark,
  markUsed,
  requireRepair,
  beginRepair,
  endRepair,
  dropOld,
  sign,
}

const reading = { holds, listParked, figures, isSigned }

const texts = {
  ...withPrelude(scriptPrelude + writesUnlessFull, adding),
  ...withPrelude(scriptPrelude + writesAlways, working),
  ...withPrelude(scriptPrelude, reading),
}

export type ScriptName = keyof typeof texts

export function scriptText(name: ScriptName): string {
  return texts[name]
}

function withPrelude<Name extends string>(
  prelude: string,
  bodies: Readonly<Record<Name, string>>,
): Record<Name, string> {
  const found = Object.entries<string>(bodies).map(([name, body]) => [name, prelude + body])
  return Object.fromEntries(found) as Record<Name, string>
}
