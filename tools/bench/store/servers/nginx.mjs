// Runs nginx as a plain process, with different settings to compare.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort, startServer, untilListening } from './child.mjs'

/** The descriptors that a worker needs besides those of open_file_cache. */
const otherFiles = 4_096
const bodyBuffer = 'client_body_buffer_size 32k'

/** How many files open_file_cache may hold. Each one keeps a descriptor, and root cannot always raise that limit. */
export function openFilesMax() {
  const limits = readFileSync('/proc/self/limits', 'latin1')
  const hard = /^Max open files\s+\S+\s+(\S+)/m.exec(limits)?.[1]
  return hard === 'unlimited' ? Number.POSITIVE_INFINITY : Math.max(0, Number(hard) - otherFiles)
}

/** Whether this nginx can take PUTs. Some builds leave that module out. */
export function nginxHasDav() {
  return spawnSync('nginx', ['-V'], { encoding: 'utf8' }).stderr.includes('http_dav_module')
}

/** @typedef {{ workers: number, sendfile: boolean, openFiles: number, aioThreads: number, put: boolean }} Tuning */

/** Starts nginx on `root`. @param {Partial<Tuning> & { work: string, root: string }} settings */
export async function startNginx({ work, root, ...given }) {
  const tuning = { workers: 1, sendfile: true, openFiles: 0, aioThreads: 0, put: false, ...given }
  const port = await freePort()
  const folder = join(work, `nginx-${port}`)
  await mkdir(join(folder, 'logs'), { recursive: true })
  const confPath = join(folder, 'nginx.conf')
  await writeFile(confPath, nginxConf({ port, folder, root }, tuning))
  const child = startServer('nginx', ['-p', folder, '-e', join(folder, 'error.log'), '-c', confPath])
  const label = describeNginx(tuning)
  const server = await untilListening(child, { port, label, path: 'no-such-file', status: 404 })
  return { ...server, stop: () => server.stop().then(() => rm(folder, { recursive: true, force: true })) }
}

/** The settings as nginx directives, for the report. @param {Tuning} tuning */
function describeNginx({ workers, sendfile, openFiles, aioThreads, put }) {
  return [
    `worker_processes ${workers}`,
    sendfile ? 'sendfile on, tcp_nopush on' : 'sendfile off, output_buffers 1 32k, tcp_nopush off',
    openFiles > 0 ? `open_file_cache max=${openFiles}` : 'open_file_cache off',
    ...(aioThreads > 0 ? [`aio threads (${aioThreads})`] : []),
    ...(put ? [bodyBuffer] : []),
  ].join(', ')
}

/** @param {{ port: number, folder: string, root: string }} place @param {Tuning} tuning */
function nginxConf({ port, folder, root }, { workers, sendfile, openFiles, aioThreads, put }) {
  const openFileCache =
    openFiles > 0
      ? `open_file_cache max=${openFiles} inactive=1h; open_file_cache_valid 1h; open_file_cache_min_uses 1;`
      : 'open_file_cache off;'
  return `
${process.getuid?.() === 0 ? 'user root;' : ''}
daemon off;
pid ${folder}/nginx.pid;
worker_processes ${workers};
worker_rlimit_nofile ${Math.max(8192, openFiles + otherFiles)};
error_log ${folder}/error.log error;
${aioThreads > 0 ? `thread_pool default threads=${aioThreads} max_queue=65536;` : ''}
events { worker_connections 4096; multi_accept off; accept_mutex off; use epoll; }
http {
  access_log off;
  log_not_found off;
  server_tokens off;
  etag on;
  types { image/jpeg jpg; }
  default_type application/octet-stream;
  ${sendfile ? 'sendfile on; tcp_nopush on;' : 'sendfile off; output_buffers 1 32k; tcp_nopush off;'}
  tcp_nodelay on;
  ${aioThreads > 0 ? 'aio threads=default;' : ''}
  keepalive_timeout 1h;
  keepalive_requests 1000000000;
  ${openFileCache}
  client_body_temp_path ${join(folder, 'body')} 2 2;
  proxy_temp_path ${join(folder, 'proxy')};
  fastcgi_temp_path ${join(folder, 'fastcgi')};
  uwsgi_temp_path ${join(folder, 'uwsgi')};
  scgi_temp_path ${join(folder, 'scgi')};
  server {
    listen 127.0.0.1:${port} backlog=4096;
    root ${root};
    location / {
      ${put ? `dav_methods PUT; create_full_put_path on; client_max_body_size 64m; ${bodyBuffer};` : ''}
    }
  }
}
`
}
