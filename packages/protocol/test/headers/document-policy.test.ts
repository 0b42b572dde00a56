import { describe, expect, test } from 'vitest'
import { documentPolicyFor } from '../../src/headers/document-policy.js'

describe('a blob that is opened as a page', () => {
  test.each([
    'image/jpeg',
    'IMAGE/PNG',
    'image/vnd.adobe.photoshop',
    'video/mp4; codecs="avc1.42E01E"',
    'video/mp4; codecs="avc1.42E01E, mp4a.40.2"',
    'video/webm;codecs=vp8,opus',
    'audio/mpeg',
    'application/ogg',
    'Application/PDF; name="Smith, J.pdf"',
    'font/woff2',
    'text/plain; charset=utf-8',
    'application/pdf',
    'application/json',
    'application/octet-stream',
  ])('opens normally: %s', (type) => {
    expect(documentPolicyFor(type)).toBeUndefined()
  })

  test.each([
    'text/html',
    'text/html; charset=utf-8',
    'Text/HTML',
    'image/svg+xml',
    'IMAGE/SVG+XML; charset=utf-8',
    'image/svg',
    'application/xhtml+xml',
    'application/xml',
    'text/xml',
    'text/xsl',
    'application/rss+xml',
    'application/mathml+xml',
    'model/x3d+xml',
    'text/javascript',
    'multipart/x-mixed-replace; boundary=x',
    'multipart/related',
    // A browser uses the last of several types, and sniffs a type that it cannot parse.
    'image/png, text/html',
    'image/png; a="x", text/html',
    'video/webm;codecs=vp8,opus,text/html',
    'image/png,',
    ' image/png',
    'image/',
    'image',
    '',
  ])('runs no script: %s', (type) => {
    expect(documentPolicyFor(type)).toMatch(/^sandbox; default-src 'none'/)
  })
})
