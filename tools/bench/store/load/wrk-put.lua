-- PUTs of new blobs. Arguments: host, what stands before each name, first number, file of the body pool, bytes per body, PUTs at most.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "wrk-shared.lua")

function init(args)
  prefix, number = args[2], tonumber(args[3])
  last = number + tonumber(args[6])
  local body_bytes = tonumber(args[5])
  head = string.format(".jpg HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n", args[1], body_bytes)
  -- A body begins with the blob's own name (19 bytes); the pool keeps what comes after it.
  bodies = read_bodies(args[4], body_bytes)
  for index, body in ipairs(bodies) do bodies[index] = body:sub(20) end
end

local format, floor = string.format, math.floor
function request()
  if number > last then return no_more_requests() end
  local folder = (number * 40503) % 65536
  local path = format("%02x/%02x/u%08d", floor(folder / 256), folder % 256, number)
  local body = bodies[number % #bodies + 1]
  number = number + 1
  return "PUT /" .. prefix .. path .. head .. path .. ".jpg" .. body
end
