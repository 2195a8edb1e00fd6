import { UsageError } from '../../core/failure.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { parseRenames } from '../../histories/check/reinterpreted-events.ts';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import { printMapping } from '../../histories/mapping/print/print-mapping.ts';
import { TranscriptRecorder } from '../../histories/mapping/print/transcript.ts';
import { type CheckSettings, openUncheckedHistory } from './check-source.ts';

/** Generates the source of a mapping function for a history. `command` is shown in its first comment. */
export async function generateMapping(
  source: PlainSource,
  settings: CheckSettings,
  { command }: { readonly command: string },
): Promise<string> {
  const recorder = new TranscriptRecorder(settings.mapping, parseRenames(settings.options.rename));
  const mappingFunction: MappingFunction = (record, { line, text }) => {
    recorder.take({ fields: { ...record }, text, where: { file: source.name, line } });
    return null;
  };
  const history = await openUncheckedHistory(source, { ...settings, mappingFunction });
  Array.from(history.events());
  const transcript = recorder.finish();
  if (transcript.sample.length === 0)
    throw new UsageError(`expected records in ${source.name}, found none`);
  return printMapping(transcript, command);
}
