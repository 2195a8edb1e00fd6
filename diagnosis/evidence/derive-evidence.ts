// The only reader of the evidence in a verdict's `details`. A verdict has nothing else if it was stored,
// masked or sent to another thread, or if a custom checker returned it. Malformed items are left out,
// so that no diagram shows a guess.
import type { Anomaly } from '../../checkers/transactions/anomaly.ts';
import { type Level, findRuledOutLevels } from '../../checkers/transactions/levels.ts';
import { type JsonObject, isObject } from '../../core/json.ts';
import type {
  Evidence,
  ExampleGroups,
  LinearizabilityFailure,
  ViolationSite,
} from '../../core/verdict/evidence.ts';
import { type Verdict, evidenceKey } from '../../core/verdict/verdict.ts';
import {
  isCrash,
  isCycle,
  isExample,
  isFailure,
  isInvariantViolation,
  isReport,
  isThrown,
} from './guards.ts';
import { filterItems, isFiniteNumber, isList, isString, parseName } from './json.ts';

/** Returns the evidence of a verdict itself, without that of its parts. */
export function getVerdictEvidence(verdict: Verdict): Evidence {
  return verdict[evidenceKey] ?? deriveEvidence(verdict);
}

/** Lists the counterexamples of a verdict itself. It has none unless a search for an order has failed. */
export function listCounterexamples(verdict: Verdict): readonly LinearizabilityFailure[] {
  const evidence = getVerdictEvidence(verdict);
  return evidence.kind === 'counterexamples' ? evidence.failures : [];
}

function deriveEvidence({ summary, details = {} }: Verdict): Evidence {
  const { anomaly, findingCause: cause } = details;
  const groups = readGroups(details);
  return {
    ...readFields(details, groups, summary),
    groups,
    ...(isString(anomaly) && { anomaly }),
    ...(isString(cause) && { cause }),
  };
}

function readFields(details: JsonObject, groups: ExampleGroups, summary: string): Evidence {
  const { rule, declaration, script, advice, worstKind } = details;
  const site = readSite(details.witness);
  if (isString(rule) && isString(declaration) && isObject(script)) {
    const requests = filterItems(details.requests, isString);
    const commands = filterItems(details.commands, isString);
    const survived = filterItems(details.survived, isString);
    const reproduction = {
      requests,
      ...(commands.length > 0 && { commands }),
      declaration,
      ...(survived.length > 0 && { survived }),
    };
    return { kind: 'script', rule, site, reproduction, script };
  }
  if (details.isCustom === true || isString(rule))
    return { kind: 'custom', rule: isString(rule) ? rule : undefined, data: details.evidence };

  const violations = filterItems(details.breaches, isInvariantViolation);
  if (violations.length > 0) return { kind: 'invariants', violations };
  const failures = filterItems(details.failures, isFailure);
  const model = filterItems(details.failures, isObject)[0]?.model;
  if (isString(model)) return { kind: 'counterexamples', model, failures };

  const crashes = filterItems(details.crashes, isCrash);
  if (crashes.length > 0) {
    const atNs = crashes[0]?.atNs ?? site.atNs;
    return { kind: 'crashes', crashes, site: { ...site, atNs } };
  }
  const thrown = filterItems(details.thrown, isThrown);
  if (thrown.length > 0) return { kind: 'exceptions', thrown };
  const reports = filterItems(details.reports, isReport);
  if (reports.length > 0)
    return { kind: 'reports', reports, site, advice: isString(advice) ? advice : undefined };

  const cycles = filterItems(details.cycles, isCycle);
  if (isObject(details.anomalies))
    return { kind: 'cycles', cycles, worstKind: findForbiddenAnomaly(details) };
  if (isString(worstKind) && details[worstKind] !== undefined)
    return { kind: 'examples', worstKind, cycles };
  // Without `worstKind`, only the summary shows which violation a stored verdict is about.
  const sentences = [
    ...cycles.map((cycle) => cycle.summary),
    ...Object.values(groups).flatMap(({ examples }) => examples.map(({ words }) => words)),
  ];
  const quoted = sentences.find((sentence) => summary.includes(sentence));
  return { kind: 'statement', site, cycles, quoted };
}

function readGroups(details: JsonObject): ExampleGroups {
  const groups = Object.entries(details).flatMap(([kind, group]) =>
    isObject(group) && isList(group.examples)
      ? [[kind, { ...group, examples: filterItems(group.examples, isExample) }] as const]
      : [],
  );
  return Object.fromEntries(groups);
}

function readSite(witness: unknown): ViolationSite {
  const { anomaly, node, atNs } = isObject(witness) ? witness : {};
  return {
    anomaly: isString(anomaly) ? anomaly : undefined,
    node: parseName(node) ?? undefined,
    atNs: isFiniteNumber(atNs) ? atNs : undefined,
  };
}

/** The anomalies of transactions are listed worst first. The level may allow some of them. */
function findForbiddenAnomaly({ anomalies, consistency }: JsonObject): string | undefined {
  return (Object.keys(anomalies ?? {}) as Anomaly[]).find((each) =>
    findRuledOutLevels([each]).has(consistency as Level),
  );
}
