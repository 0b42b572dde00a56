// The command line of `backpack-cluster nginx`.
import type { Command } from '@backpack/command-line'
import { nginxTiers, systemCache, defaultSizes } from '../../admin/nginx/nginx-tiers.js'

const debianModule = '/usr/lib/nginx/modules/ngx_http_image_filter_module.so'

const tierGroup = 'Configuration:'
const placeGroup = 'Paths:'
const outputGroup = 'Output:'

const options = {
  tier: {
    choices: nginxTiers,
    default: 'storage',
    group: tierGroup,
    describe:
      'The tier to configure. Requests pass frontend → cache → resizer → storage; the storage tier also works alone',
  },
  listen: {
    type: 'string',
    default: '8080',
    group: tierGroup,
    describe: 'Comma-separated ports or addresses to listen on, such as 80,[::]:80',
  },
  'server-name': {
    type: 'string',
    group: tierGroup,
    describe: 'Comma-separated host names to serve; requests for other hosts receive status 421',
  },
  caches: {
    type: 'string',
    group: tierGroup,
    describe: 'The cache servers behind the frontend tier, as host:port,host:port',
  },
  images: {
    type: 'string',
    group: tierGroup,
    describe:
      'The image servers behind the cache tier, as host:port,host:port; replaces --resizers and --storage',
  },
  resizers: {
    type: 'string',
    group: tierGroup,
    describe: 'The resizers behind the cache tier, as host:port,host:port',
  },
  storage: {
    type: 'string',
    group: tierGroup,
    describe: 'The storage-tier servers behind the resizer or cache tier, as host:port,host:port',
  },
  sizes: {
    type: 'string',
    default: defaultSizes.join(','),
    group: tierGroup,
    describe:
      'The allowed widths and heights of variants; other values are rounded up. Use the same list for caches and resizers',
  },
  'cache-size': {
    type: 'string',
    default: '10gb',
    group: tierGroup,
    describe: 'The maximum size of the cache on disk',
  },
  'cache-valid-seconds': {
    type: 'string',
    default: '600',
    group: tierGroup,
    describe:
      'How long a response is cached, and so how long clients may still see an overwritten or deleted photo',
  },
  'cache-dir': {
    type: 'string',
    group: placeGroup,
    describe: `The cache directory; default: cache in --work-dir, or else ${systemCache}`,
  },
  'work-dir': {
    type: 'string',
    group: placeGroup,
    describe:
      "The directory for the PID file, logs and temporary files, to run nginx without root; default: nginx's built-in paths",
  },
  'pid-file': {
    type: 'string',
    group: placeGroup,
    describe: 'The PID file of nginx; default: nginx.pid in --work-dir',
  },
  'image-filter-module': {
    type: 'string',
    default: debianModule,
    group: placeGroup,
    describe:
      'The path of the image filter module for the resizer tier, or none if it is compiled into nginx',
  },
  output: {
    type: 'string',
    group: outputGroup,
    describe: 'The file to write the configuration to; default: standard output',
  },
  check: {
    type: 'boolean',
    default: false,
    group: outputGroup,
    describe: 'Validate the configuration with `nginx -t`, and write it only if it passes',
  },
  watch: {
    type: 'boolean',
    default: false,
    group: outputGroup,
    describe: 'Rewrite --output and reload nginx whenever the cluster configuration changes',
  },
  'reload-command': {
    type: 'string',
    group: outputGroup,
    describe: 'The command that reloads nginx, such as "systemctl reload nginx"; default: nginx -s reload',
  },
} as const

export const nginxCommand: Command = {
  usage: 'nginx',
  describe: 'Generate an nginx configuration',
  options,
  examples: [
    [
      '$0 nginx --work-dir /srv/edge --output /srv/edge/nginx.conf --check',
      'Configure nginx for a single machine',
    ],
    ['$0 nginx --output /etc/nginx/nginx.conf --watch', 'Keep the file up to date until you press Ctrl-C'],
    ['$0 nginx --tier frontend --listen 80 --caches c1:8080,c2:8080', 'Configure a frontend for two caches'],
    ['$0 nginx --tier cache --resizers r1:8080 --cache-size 500gb', 'Configure a cache'],
  ],
  load: async () => (await import('../../admin/run/nginx.js')).runNginx,
}
