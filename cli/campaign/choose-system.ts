import { readConfiguredText } from '../shared/config-file.ts';
import { type ParsedLine, isSpecified } from '../shared/given-options.ts';
import { type IgnoredSystem, assertOneSystem, findIgnoredSystem } from '../shared/system-file.ts';

/** Flags for the settings of the bundled systems. Without `--systems`, they are meant for Raft. */
const bundledFlags = ['bug', 'reads', 'forward', 'transport'];

interface SystemChoice {
  /** Present if the argument or the configuration file decides. */
  readonly systems?: readonly string[];
  readonly ignored?: IgnoredSystem | undefined;
}

/** Chooses the system of a campaign whose command line may name none. */
export async function chooseSystem(
  line: ParsedLine,
  argument: string | undefined,
): Promise<SystemChoice> {
  assertOneSystem(argument, line, 'systems');
  if (argument !== undefined) return { systems: [argument] };
  if (isSpecified(line, 'systems') || isSpecified(line, 'resume')) return {};
  const configured = await readConfiguredText('system');
  if (configured === 'raft') return {};
  if (configured === undefined || bundledFlags.some((flag) => isSpecified(line, flag))) {
    return { ignored: findIgnoredSystem('--systems', configured) };
  }
  return { systems: [configured] };
}
