-- Requests for the targets of a file, a line for each. Checks every response, and ends only when all requests are answered, so
-- that no server has worked for a request that does not count.
-- Arguments: host, nothing, file, mode, seed, requests at most, seconds at most, bytes of a body, keys in a listing.
-- mode "get": any line, again and again; the response has these bytes. mode "list": the same, and it has these keys.
-- mode "miss": as "get", and the status is 404.
-- mode "put": each line once, in their order. No two bodies of different seeds or lines are equal, because some servers store
-- equal blocks only once.
-- mode "delete": each line once, in their order, and the status is 204.
-- mode "download": as "get", for bodies so large that wrk would be the bottleneck if it copied them for this script. It counts
-- only error statuses and all bytes, and leaves the last requests unanswered.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "wrk-shared.lua")

local ffi = require("ffi")
ffi.cdef [[
  typedef struct { long seconds; long nanoseconds; } timespec;
  int clock_gettime(int clock, timespec *time);
]]
local CLOCK_MONOTONIC = 1
local stamp_bytes = 16
local time = ffi.new("timespec")
local heads, sent, answered = {}, -1, 0
local mode, seed, requests_max, seconds, bytes, keys, middle, ends_at

local function now()
  ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
  return tonumber(time.seconds) + tonumber(time.nanoseconds) / 1e9
end

function init(args)
  mode, seed, requests_max = args[4], tonumber(args[5]), tonumber(args[6])
  seconds, bytes, keys = tonumber(args[7]), tonumber(args[8]), tonumber(args[9])
  local method, length = "GET", ""
  if mode == "put" then
    method, length = "PUT", string.format("Content-Type: image/jpeg\r\nContent-Length: %d\r\n", bytes)
    middle = assert(io.open("/dev/urandom", "rb")):read(bytes - 2 * stamp_bytes)
  end
  if mode == "delete" then method = "DELETE" end
  if mode == "download" then response = nil end
  for target in io.lines(args[3]) do
    heads[#heads + 1] = string.format("%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\n", method, target, args[1], length)
  end
  math.randomseed(seed)
end

local function is_over()
  return sent >= requests_max or now() > ends_at
end

function request()
  -- wrk only inspects the first request, and does not send it.
  if sent == 0 then ends_at = now() + seconds end
  if sent > 0 and is_over() then return response and no_request or no_more_requests() end
  sent = sent + 1
  if mode == "delete" then return heads[math.max(sent, 1)] end
  if mode ~= "put" then return heads[math.random(#heads)] end
  local stamp = string.format("%08x%08x", seed, sent)
  return heads[math.max(sent, 1)] .. stamp .. middle .. stamp
end

local function count_keys(body)
  local count, at = -1, 0
  while at do count, at = count + 1, body:find("<Key>", at + 1, true) end
  return count
end

function response(status, _, body)
  local is_whole = mode == "put" or mode == "delete" or mode == "miss" or (mode == "get" and #body == bytes) or (mode == "list" and count_keys(body) == keys)
  if not is_whole or not (status == (mode == "miss" and 404 or mode == "delete" and 204 or 200) or (mode == "put" and status == 201)) then
    if wrong == 0 then io.write(string.format("\nWRONG %d, %d bytes: %s\n", status, #body, body:match("^[ -~\n]*"):sub(1, 300):gsub("\n", ""))) end
    wrong = wrong + 1
  elseif status == 404 then
    missing = missing + 1
  end
  answered = answered + 1
  if answered == sent and is_over() then end_run() end
end
