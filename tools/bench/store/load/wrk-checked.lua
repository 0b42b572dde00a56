-- Requests for the targets of a file, a line for each. Checks every response, and ends only when all requests are answered, so
-- that no server has worked for a request that does not count.
-- Arguments: host, nothing, file, mode, seed, requests at most, seconds at most, bytes of a body, keys in a listing, order.
-- After a tab, a line may identify its response: by the number of the object, or by the first and last key of the page.
-- order "once": each line once, in their order. order "random": any line, again and again.
-- mode "get": the response has these bytes. mode "list": it has these keys.
-- mode "miss": the status is 404.
-- mode "put": no two bodies of different seeds or lines are equal, because some servers store
-- equal blocks only once.
-- mode "delete": the status is 204.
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
-- wrk does not say which request a response belongs to. So `awaited` counts the unanswered requests for each identity.
local identities, awaited = {}, {}
local mode, seed, requests_max, seconds, bytes, keys, order, middle, ends_at

local function now()
  ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
  return tonumber(time.seconds) + tonumber(time.nanoseconds) / 1e9
end

function init(args)
  mode, seed, requests_max = args[4], tonumber(args[5]), tonumber(args[6])
  seconds, bytes, keys, order = tonumber(args[7]), tonumber(args[8]), tonumber(args[9]), args[10]
  local method, length = "GET", ""
  if mode == "put" then
    method, length = "PUT", string.format("Content-Type: image/jpeg\r\nContent-Length: %d\r\n", bytes)
    middle = assert(io.open("/dev/urandom", "rb")):read(bytes - 2 * stamp_bytes)
  end
  if mode == "delete" then method = "DELETE" end
  if mode == "download" then response = nil end
  for line in io.lines(args[3]) do
    local target, identity = line:match("^([^\t]*)\t?(.*)")
    if identity ~= "" then identities[#heads + 1] = identity end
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
  local line = order == "once" and math.max(sent, 1) or math.random(#heads)
  local identity = identities[line]
  if identity and sent > 0 then awaited[identity] = (awaited[identity] or 0) + 1 end
  if mode ~= "put" then return heads[line] end
  local stamp = string.format("%08x%08x", seed, sent)
  return heads[line] .. stamp .. middle .. stamp
end

local function take_awaited(identity)
  if (awaited[identity] or 0) == 0 then return false end
  awaited[identity] = awaited[identity] - 1
  return true
end

local function is_page(body)
  local count, at, last = -1, 0, 0
  while at do count, last, at = count + 1, at, body:find("<Key>", at + 1, true) end
  return count == keys and take_awaited(body:match("<Key>([^<]*)") .. " " .. body:match("<Key>([^<]*)", last))
end

-- The seed of an upload is the number of its first object.
local function is_object(body)
  if #body ~= bytes or #identities == 0 then return #body == bytes end
  local stamp = body:sub(1, stamp_bytes)
  if stamp:find("%X") or stamp ~= body:sub(-stamp_bytes) then return false end
  return take_awaited(tostring(tonumber(stamp:sub(1, 8), 16) + tonumber(stamp:sub(9), 16) - 1))
end

function response(status, _, body)
  local is_whole = mode == "put" or mode == "delete" or mode == "miss" or (mode == "get" and is_object(body)) or (mode == "list" and is_page(body))
  if not is_whole or not (status == (mode == "miss" and 404 or mode == "delete" and 204 or 200) or (mode == "put" and status == 201)) then
    if wrong == 0 then io.write(string.format("\nWRONG %d, %d bytes: %s\n", status, #body, body:match("^[ -~\n]*"):sub(1, 300):gsub("\n", ""))) end
    wrong = wrong + 1
  elseif status == 404 then
    missing = missing + 1
  end
  answered = answered + 1
  if answered == sent and is_over() then end_run() end
end
