// Names the objects that a rewind or `lost --earlier` leaves private, with the commands that publish exactly these.
import { showName, toJson } from '@backpack/command-line'
import type { LeftPrivate } from '@backpack/coordinator/core'
import { messageOf } from '@backpack/protocol'
import { countOf } from '@backpack/system'
import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CoreArguments } from '../cluster-options.js'
import { commandText } from '../command-text.js'

const namesMax = 20

const meanings: Record<LeftPrivate['reason'], string> = {
  replaced: 'replaced by other content that was private',
  unknown: 'whose later versions are not all known',
  withdrawn: 'whose content was made private',
  'was-private': 'whose earlier version was private',
}

/** Each reason gets its own file and command, so that undoing a careless overwrite publishes nothing that was withdrawn. */
export async function* describeLeftPrivate(
  args: CoreArguments,
  objects: readonly LeftPrivate[],
  { bucket, dryRun }: { readonly bucket: string; readonly dryRun: boolean },
): AsyncGenerator<string> {
  let directory: string | undefined
  for (const [reason, meaning] of Object.entries(meanings)) {
    const own = objects.filter((each) => each.reason === reason)
    if (own.length === 0) continue
    const names = own.map(({ name }) => `  ${showName(name)}`).sort()
    yield `${dryRun ? 'Will be' : 'Left'} private in ${bucket}: ${countOf(own.length, 'object')} ${meaning}.`
    yield* names.slice(0, namesMax)
    if (dryRun) {
      if (own.length > namesMax) yield '  … (--json names them all)'
      continue
    }
    // No line would mention the file.
    if (reason === 'was-private' && own.length <= namesMax) continue
    try {
      directory ??= await mkdtemp(join(tmpdir(), 'backpack-private-'))
      const file = join(directory, `${reason}.ndjson`)
      await writeFile(file, own.map((each) => `${toJson(each)}\n`).join(''))
      if (own.length > namesMax) yield `  … (${file} names them all)`
      if (reason !== 'was-private')
        yield `To publish these: ${commandText(args, ['acl', bucket, '--names', file, '--public'])}`
    } catch (error) {
      yield* names.slice(namesMax)
      yield `The list could not be saved: ${messageOf(error)}. Publish an object with \`acl BUCKET/NAME --public\`.`
    }
  }
  if (directory !== undefined)
    yield `Keep ${directory} until you have decided, and then delete it. A reboot may remove it.`
}
