// The options of daemons that accept uploads, for image processing.
import * as z from 'zod'
import { pathArgument } from './arguments.js'

export const imageArguments = {
  presets: z
    .string()
    .transform((text) => text.split(',').map((preset) => preset.trim()))
    .optional(),
  imagesConfig: pathArgument.optional(),
}

/** The option `images` of a coordinator. Undefined if neither option was given. */
export function imageOptionsOf({ presets, imagesConfig }: z.output<z.ZodObject<typeof imageArguments>>) {
  return (presets ?? imagesConfig) === undefined ? undefined : { presets, configFile: imagesConfig }
}
