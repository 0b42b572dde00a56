// The options of daemons that take uploads, about what they do with pictures.
import * as z from 'zod'
import { pathArgument } from './arguments.js'

export const imageArguments = {
  presets: z
    .string()
    .transform((text) => text.split(',').map((preset) => preset.trim()))
    .optional(),
  imagesConfig: pathArgument.optional(),
}

/** The option `images` of a coordinator. Undefined if nothing was said. */
export function imageOptionsOf({ presets, imagesConfig }: z.output<z.ZodObject<typeof imageArguments>>) {
  return (presets ?? imagesConfig) === undefined ? undefined : { presets, configFile: imagesConfig }
}
