/* Which pods the PodDisruptionBudgets of a manifest select. */
import type { DisruptionBudget } from '../../core/cluster/cluster.ts';
import type { KubernetesObject, ObjectMetadata } from './objects.ts';

type Labels = NonNullable<ObjectMetadata['labels']>;

interface LabelSelector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
    readonly values?: readonly string[];
  }[];
}

/** `pods` has the labels of every pod that the run has had, and `nodes` the pod of each node. */
export function describeBudgets(
  objects: readonly KubernetesObject[],
  pods: ReadonlyMap<string, Labels>,
  nodes: readonly { readonly id: string; readonly podName: string }[],
): DisruptionBudget[] {
  return objects
    .filter(({ kind }) => kind === 'PodDisruptionBudget')
    .map(({ metadata, spec }) => {
      const { selector } = (spec ?? {}) as { readonly selector?: LabelSelector | null };
      // An empty selector selects every pod, and a missing one none.
      const selected = [...pods].flatMap(([name, labels]) =>
        selector != null && selects(selector, labels) ? name : [],
      );
      return {
        name: metadata.name,
        selectsPods: selected.length > 0,
        nodes: nodes.filter(({ podName }) => selected.includes(podName)).map(({ id }) => id),
      };
    });
}

function selects(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: Labels,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const value = labels[key];
      const isListed = value !== undefined && values.includes(value);
      const results = {
        In: isListed,
        NotIn: !isListed,
        Exists: value !== undefined,
        DoesNotExist: value === undefined,
      };
      return results[operator];
    })
  );
}
