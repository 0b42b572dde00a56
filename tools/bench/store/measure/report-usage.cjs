// Preloaded into a command. At its end, it writes its peak memory and the number of volumes that it has opened to USAGE_FILE.
const fs = require('node:fs')

let volumeOpens = 0
fs.open = new Proxy(fs.open, {
  apply(open, self, args) {
    if (String(args[0]).endsWith('.volume')) volumeOpens++
    Reflect.apply(open, self, args)
  },
})
process.on('exit', () => {
  const peakBytes = process.resourceUsage().maxRSS * 1024
  fs.writeFileSync(process.env['USAGE_FILE'] ?? '', JSON.stringify({ peakBytes, volumeOpens }))
})
