-- GETs of random blobs. Arguments: host, what stands before each name, number of names, mode, seed.
-- mode "random": any name, again and again. mode "once": each name at most once, in shuffled order.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "wrk-shared.lua")

local random = math.random
function init(args)
  local host = args[1]
  prefix, total, once = args[2], tonumber(args[3]), args[4] == "once"
  math.randomseed(tonumber(args[5]))
  -- Whole requests are built beforehand: per request only one random number and one table look-up remain.
  requests = {}
  for i = 1, total do requests[i] = build(i - 1, host) end
  for i = once and total or 0, 2, -1 do
    local j = random(i)
    requests[i], requests[j] = requests[j], requests[i]
  end
  position = 0
end

function build(number, host)
  local folder = (number * 40503) % 65536
  return string.format(
    "GET /%s%02x/%02x/u%08d.jpg HTTP/1.1\r\nHost: %s\r\n\r\n",
    prefix, math.floor(folder / 256), folder % 256, number, host)
end

function request()
  if not once then return requests[random(total)] end
  position = position + 1
  return requests[position] or no_more_requests()
end
