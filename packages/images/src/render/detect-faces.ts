// Locates faces with MediaPipe's model BlazeFace (full range), which OpenCV runs in WebAssembly. Neither is loaded before it is needed.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Sharp } from 'sharp'
import { folderOf } from '../decode/optional-library.js'
import type { Box } from './plan-geometry.js'

/** In fractions of the picture. It reaches from the eyebrows to the chin, and `y` is halfway between the eyes and the mouth. */
export interface Face extends Box {
  readonly x: number
  readonly y: number
  /** From 0 to 1. */
  readonly score: number
}

/** What is used of OpenCV. Its objects are not garbage collected. */
interface Disposable {
  delete(): void
}
type Mat = Disposable & { readonly data32F: Float32Array }
type Mats = Disposable & { get(index: number): Mat }
interface OpenCv {
  readonly CV_8UC3: number
  readonly ENGINE_CLASSIC: number
  readonly MatVector: new () => Mats
  FS_createDataFile(folder: string, name: string, data: Buffer, canRead: boolean): void
  readNetFromTFLite(
    path: string,
    engine: number,
  ): { setInput(input: Mat): void; forward2(outputs: Mats, names: string[]): void }
  matFromArray(rows: number, columns: number, type: number, data: Buffer): Mat
  blobFromImage(image: Mat, scale: number, size: Box, mean: number[]): Mat
}

/** The side of the model's square input, in pixels. */
export const detectorSide = 192
/** The model has a result of 16 numbers for each cell of a grid. They are a box, the eyes, the nose, the mouth and the ears, relative to the cell. */
const cellSide = 4
const resultLength = 16
const scoreMin = 0.5

let loading: ReturnType<typeof load> | undefined

/** `picture` has the size `box`, and fits within the square. The best face comes first. Throws IMAGE_UNSUPPORTED without the libraries. */
export async function detectFaces(picture: Sharp, box: Box): Promise<Face[]> {
  const faces = await facesIn(picture.clone(), box)
  if (faces.length > 0) return faces
  // The model misses a face that fills the square.
  const half = { width: Math.ceil(box.width / 2), height: Math.ceil(box.height / 2) }
  return (await facesIn(picture.resize({ ...half, fit: 'fill' }), half)).filter(({ width }) => width > 0.25)
}

async function facesIn(picture: Sharp, { width, height }: Box): Promise<Face[]> {
  const [left, top] = [(detectorSide - width) >> 1, (detectorSide - height) >> 1]
  const margins = { left, top, right: detectorSide - width - left, bottom: detectorSide - height - top }
  const pixels = await picture.flatten({ background: 'white' }).extend(margins).raw().toBuffer()
  const [logits, boxes] = (await (loading ??= load()))(pixels)
  const candidates: Face[] = []
  for (const [cell, logit] of logits.entries()) {
    const score = 1 / (1 + Math.exp(-logit))
    if (score < scoreMin) continue
    const [x = 0, , across = 0, down = 0, , eyeY = 0, , otherEyeY = 0, , , , mouthY = 0] = boxes.subarray(
      cell * resultLength,
    )
    const y = (eyeY + otherEyeY) / 4 + mouthY / 2
    const [column, row] = [cell % (detectorSide / cellSide), Math.floor(cell / (detectorSide / cellSide))]
    candidates.push({
      x: ((column + 0.5) * cellSide + x - left) / width,
      y: ((row + 0.5) * cellSide + y - top) / height,
      width: across / width,
      height: down / height,
      score,
    })
  }
  // Neighbouring cells report the same face.
  const faces: Face[] = []
  for (const face of candidates.sort((one, other) => other.score - one.score))
    if (
      !faces.some(
        (known) =>
          Math.abs(known.x - face.x) < known.width / 2 && Math.abs(known.y - face.y) < known.height / 2,
      )
    )
      faces.push(face)
  return faces.sort((one, other) => other.width * other.score - one.width * one.score)
}

async function load(): Promise<(pixels: Buffer) => [logits: Float32Array, boxes: Float32Array]> {
  const folderFor = (library: string) => folderOf({ library, format: 'a crop to faces' })
  const model = readFileSync(join(folderFor('@mediapipe/face_detection'), 'face_detection_full_range.tflite'))
  const cv = await (createRequire(import.meta.url)(folderFor('@techstark/opencv-js')) as Promise<OpenCv>)
  cv.FS_createDataFile('/', 'faces', model, true)
  // The other engine returns only one output.
  const net = cv.readNetFromTFLite('/faces', cv.ENGINE_CLASSIC)
  return (pixels) => {
    const image = cv.matFromArray(detectorSide, detectorSide, cv.CV_8UC3, pixels)
    const input = cv.blobFromImage(
      image,
      1 / 127.5,
      { width: detectorSide, height: detectorSide },
      [127.5, 127.5, 127.5, 0],
    )
    const outputs = new cv.MatVector()
    net.setInput(input)
    net.forward2(outputs, ['reshaped_classifier_face_4', 'reshaped_regressor_face_4'])
    const [logits, boxes] = [outputs.get(0), outputs.get(1)]
    const result: [Float32Array, Float32Array] = [logits.data32F.slice(), boxes.data32F.slice()]
    for (const each of [image, input, outputs, logits, boxes]) each.delete()
    return result
  }
}
