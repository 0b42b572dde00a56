-- What the scripts for wrk share. They run in one thread.
local ffi = require("ffi")
ffi.cdef [[
  int getpid(void);
  int kill(int pid, int signal);
]]
local SIGINT = 2
local only_thread

--- The responses that a script found to be wrong.
wrong = 0
--- The responses with 404 that a script has expected. wrk counts them as errors.
missing = 0

--- For a connection that has no more requests. TLS cannot write an empty one, so it gets one that never ends.
no_request = wrk.scheme == "https" and "GET /" or ""

function setup(thread)
  only_thread = thread
end

--- Ends the run before its time is over.
function end_run()
  wrk.thread:stop()
  -- Wakes the main thread of wrk, which sleeps for the whole duration.
  ffi.C.kill(ffi.C.getpid(), SIGINT)
end

--- Ends the run, and returns a request that sends nothing.
function no_more_requests()
  end_run()
  return no_request
end

--- The bodies in a file, or none for "-".
function read_bodies(path, bytes)
  local found = {}
  if path == "-" then return found end
  local file = assert(io.open(path, "rb"))
  for body in function() return file:read(bytes) end do found[#found + 1] = body end
  file:close()
  return found
end

function done(summary, latency)
  local errors = summary.errors
  io.write(string.format(
    '\nRESULT {"requests":%d,"durationUs":%d,"bytes":%d,"p50Us":%d,"p99Us":%d,"connect":%d,"read":%d,"write":%d,"timeout":%d,"status":%d,"response":%d}\n',
    summary.requests, summary.duration, summary.bytes, latency:percentile(50), latency:percentile(99),
    errors.connect, errors.read, errors.write, errors.timeout, errors.status - only_thread:get("missing"), only_thread:get("wrong")))
end
