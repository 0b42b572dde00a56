-- Requests for the targets of a file, a line for each: the target, and a tab before each header.
-- Arguments: host, nothing, file, method, mode, seed, file of bodies or "-", bytes per body.
-- mode "random": any line, again and again. mode "once": each line at most once, in their order.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "wrk-shared.lua")

function init(args)
  local host, path, method, body_bytes = args[1], args[3], args[4], tonumber(args[8])
  position = 0
  once = args[5] == "once"
  bodies = read_bodies(args[7], body_bytes)
  local length = #bodies > 0 and string.format("Content-Length: %d\r\n", body_bytes) or ""
  -- Heads are built beforehand: per request only one look-up remains, and with a body one concatenation.
  heads = {}
  for line in io.lines(path) do
    local target, header = line:match("^([^\t]*)\t?(.*)$")
    if header ~= "" then header = header:gsub("\t", "\r\n") .. "\r\n" end
    heads[#heads + 1] = string.format("%s %s HTTP/1.1\r\nHost: %s\r\n%s%s\r\n", method, target, host, header, length)
  end
  total = #heads
  math.randomseed(tonumber(args[6]))
end

local random = math.random
function request()
  if not once then return heads[random(total)] end
  position = position + 1
  if position > total then return no_more_requests() end
  if #bodies == 0 then return heads[position] end
  return heads[position] .. bodies[position % #bodies + 1]
end
