// The command line of `backpack-cluster nginx`.
import type { Command } from '@backpack/command-line'
import { nginxTiers, systemCache, defaultSizes } from '../nginx/nginx-tiers.js'

const debianModule = '/usr/lib/nginx/modules/ngx_http_image_filter_module.so'

const tierGroup = 'Which configuration:'
const placeGroup = 'Where nginx has its things:'
const outputGroup = 'What becomes of it:'

const options = {
  tier: {
    choices: nginxTiers,
    default: 'storage',
    group: tierGroup,
    describe: 'frontend → cache → resizer → storage; storage alone serves photos too',
  },
  listen: {
    type: 'string',
    default: '8080',
    group: tierGroup,
    describe: 'Ports or addresses, such as 80,[::]:80',
  },
  'server-name': {
    type: 'string',
    group: tierGroup,
    describe: 'Host names to serve, a,b; other hosts get 421',
  },
  caches: { type: 'string', group: tierGroup, describe: 'For the frontend: host:port,host:port' },
  images: {
    type: 'string',
    group: tierGroup,
    describe: 'For the cache, instead of resizers and storage: image servers, host:port,…',
  },
  resizers: { type: 'string', group: tierGroup, describe: 'For the cache: host:port,…' },
  storage: { type: 'string', group: tierGroup, describe: 'Storage edges, for the resizer and the cache' },
  sizes: {
    type: 'string',
    default: defaultSizes.join(','),
    group: tierGroup,
    describe:
      'Widths and heights of resized photos, the same for caches and resizers; others become the next larger one',
  },
  'cache-size': { type: 'string', default: '10gb', group: tierGroup, describe: 'Of the cache on disk' },
  'cache-valid-seconds': {
    type: 'string',
    default: '600',
    group: tierGroup,
    describe: 'So long readers may see an overwritten or deleted photo',
  },
  'cache-dir': {
    type: 'string',
    group: placeGroup,
    describe: `The cache [cache in --work-dir, else ${systemCache}]`,
  },
  'work-dir': {
    type: 'string',
    group: placeGroup,
    describe: "pid, logs, temporary files, for nginx without root [nginx's own places]",
  },
  'pid-file': { type: 'string', group: placeGroup, describe: 'The pid [nginx.pid in --work-dir]' },
  'image-filter-module': {
    type: 'string',
    default: debianModule,
    group: placeGroup,
    describe: 'For the resizer; none when it is compiled in',
  },
  output: { type: 'string', group: outputGroup, describe: 'The file to write [standard output]' },
  check: { type: 'boolean', default: false, group: outputGroup, describe: 'Only what `nginx -t` finds fine' },
  watch: {
    type: 'boolean',
    default: false,
    group: outputGroup,
    describe: 'Write --output again and reload nginx when the model changes',
  },
  'reload-command': {
    type: 'string',
    group: outputGroup,
    describe: 'Instead of nginx -s reload, such as "systemctl reload nginx"',
  },
} as const

export const nginxCommand: Command = {
  usage: 'nginx',
  describe: 'Print nginx configuration for the edge',
  isRare: true,
  options,
  examples: [
    ['$0 nginx --work-dir /srv/edge --output /srv/edge/nginx.conf --check', 'All that one machine needs'],
    ['$0 nginx --output /etc/nginx/nginx.conf --watch', 'Follow the model, until Ctrl-C'],
    ['$0 nginx --tier frontend --listen 80 --caches c1:8080,c2:8080', 'In front of two caches'],
    ['$0 nginx --tier cache --resizers r1:8080 --cache-size 500gb', 'One of these'],
  ],
  load: async () => (await import('../run/nginx.js')).runNginx,
}
