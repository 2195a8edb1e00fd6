import { getRoleInfo } from '../../../core/protocol/protocol.ts';
import { type StateSummary, summarizeFields } from '../../../core/protocol/state-summary.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import { describeRole } from '../../../diagnosis/roles.ts';
import type { Scene } from '../../../diagnosis/scene.ts';
import { encodeAppended, encodeKey } from '../../../systems/json-bytes.ts';

/** Creates a function that describes a node's state, with the keys and elements of a violation. It returns null while the node starts. */
export function createStateSummarizer(
  { simulation }: System,
  plan: Plan,
  scene: Scene,
): ((state: unknown) => StateSummary | null) | undefined {
  const protocol = simulation?.createProtocol?.(plan.settings);
  if (protocol === undefined) return undefined;
  const keys = scene.focus.keys.map(encodeKey);
  const elements = scene.followed.filter(({ isElement }) => isElement);
  const summarizeState = simulation?.summarizeState ?? summarizeFields;
  return (state) => {
    const summary = summarizeState(state as never, keys);
    if (summary === null) return null;
    const { role: _, ...held } = summary;
    // A summary shortens a long list, so each followed element gets a separate field.
    const copies = elements.flatMap(({ key, value }) => {
      const { stored = '' } = simulation?.readKey?.(state as never, encodeKey(key)) ?? {};
      const count = `\n${stored}`
        .split(`\n${encodeAppended(value).trimEnd()}`)
        .slice(1)
        .filter((rest) => rest === '' || rest.startsWith('\n')).length;
      return count === 0
        ? []
        : [
            [
              `key ${key}, element ${JSON.stringify(value)}`,
              count === 1 ? 'stored' : `stored ${count} times`,
            ] as const,
          ];
    });
    const others = Object.entries(held).filter(
      ([name]) => !elements.some(({ key }) => name.endsWith(`key ${key}`)),
    );
    return {
      role: describeRole(getRoleInfo(protocol, state)),
      ...Object.fromEntries([...copies, ...others]),
    };
  };
}
