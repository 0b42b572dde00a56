import GithubSlugger from 'github-slugger'
import { marked } from 'marked'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { root } from '../docs/markdown.js'

test('every relative link and anchor in a Markdown file leads somewhere', () => {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.md']
  const pages = execFileSync('git', args, { cwd: root, encoding: 'utf8' })
    .split('\0')
    .filter((path) => path !== '' && existsSync(new URL(path, root)))
    .map((path) => ({ path, ...readMarkdown(new URL(path, root)) }))
  const anchorsByFile = new Map(pages.map(({ url, anchors }) => [url.pathname, anchors]))
  const isBroken = (target: URL) => {
    if (!existsSync(target)) return true
    const anchor = decodeURIComponent(target.hash.slice(1))
    return anchor !== '' && anchorsByFile.get(target.pathname)?.has(anchor) === false
  }
  const broken = pages.flatMap(({ path, url, links }) =>
    links.filter((link) => isBroken(new URL(link, url))).map((link) => `${path} -> ${link}`),
  )
  expect(broken).toEqual([])
})

function readMarkdown(url: URL) {
  const slugger = new GithubSlugger()
  const anchors = new Set<string>()
  const links: string[] = []
  void marked.walkTokens(marked.lexer(readFileSync(url, 'utf8')), (token) => {
    if (token.type === 'heading') anchors.add(slugger.slug(token.text as string))
    if (token.type === 'link' || token.type === 'image') links.push(token.href as string)
  })
  return { url, anchors, links: links.filter((link) => !/^[a-z]+:/.test(link)) }
}
