// Reads the evidence of a stored verdict. Malformed items are left out, so that no diagram shows a guess.
import type { Anomaly } from '../../../checkers/transactions/anomaly.ts';
import { type Level, findRuledOutLevels } from '../../../checkers/transactions/levels.ts';
import { type JsonObject, isObject } from '../../../core/json.ts';
import type { Evidence, ExampleGroups, ViolationSite } from '../../../core/verdict/evidence.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { classifyMessage } from '../../../diagnosis/failure-kind.ts';
import {
  isCrash,
  isExample,
  isFailure,
  isInvariantViolation,
  isReport,
  isThrown,
  isCycle,
} from './evidence-guards.ts';
import {
  filterItems,
  isFiniteNumber,
  isList,
  isString,
  parseName,
} from '../../../diagnosis/evidence/json.ts';

/** Returns a stored verdict with the evidence of each of its parts. */
export function restoreEvidence(verdict: Verdict): Verdict {
  const { evidence: stored, parts } = verdict;
  return {
    ...verdict,
    evidence: isObject(stored) ? readEvidence(stored) : deriveEvidence(verdict),
    ...(parts && { parts: parts.map(restoreEvidence) }),
  };
}

/** Reads the evidence of format 3, for which the schema has no rules. */
export function readEvidence(stored: JsonObject): Evidence {
  const { kind, wording, model, worstKind, anomaly, signature } = stored;
  const common = {
    ...(isObject(stored.groups) && { groups: readGroups(stored.groups) }),
    ...(isString(anomaly) && { anomaly }),
    ...(isString(signature) && { signature }),
  };
  const site = readSite(stored.site);
  const cycles = filterItems(stored.cycles, isCycle);
  switch (kind) {
    case 'counterexamples':
      return {
        ...common,
        kind,
        model: parseName(model) ?? '',
        failures: filterItems(stored.failures, isFailure),
      };
    case 'cycles':
      return { ...common, kind, cycles, worstKind: readString(worstKind) };
    case 'examples':
      return { ...common, kind, cycles, worstKind: readString(worstKind) ?? '' };
    case 'invariants':
      return { ...common, kind, violations: filterItems(stored.violations, isInvariantViolation) };
    case 'crashes':
      return { ...common, kind, site, crashes: filterItems(stored.crashes, isCrash) };
    case 'exceptions':
      return { ...common, kind, thrown: filterItems(stored.thrown, isThrown) };
    case 'reports':
      return {
        ...common,
        kind,
        site,
        reports: filterItems(stored.reports, isReport),
        advice: readString(stored.advice),
      };
    case 'script':
      return {
        ...common,
        ...readScript(
          { ...stored, ...(isObject(stored.reproduction) && stored.reproduction) },
          site,
        ),
      };
    case 'custom':
      return { ...common, kind, rule: readString(stored.rule), data: stored.data };
    default:
      return {
        ...common,
        kind: 'statement',
        site,
        cycles,
        ...(isString(wording) && { wording }),
        quoted: readString(stored.quoted),
      };
  }
}

function readString(value: unknown): string | undefined {
  return isString(value) ? value : undefined;
}

function readScript(fields: JsonObject, site: ViolationSite): Evidence {
  const { rule, declaration, script } = fields;
  if (!isString(rule) || !isString(declaration) || !isObject(script))
    return { kind: 'statement', site };
  const commands = filterItems(fields.commands, isString);
  const survived = filterItems(fields.survived, isString);
  const reproduction = {
    requests: filterItems(fields.requests, isString),
    ...(commands.length > 0 && { commands }),
    declaration,
    ...(survived.length > 0 && { survived }),
  };
  return { kind: 'script', rule, site, reproduction, script };
}

/** Formats 1 and 2 have the evidence only in `details`, without its kind. */
function deriveEvidence({ checker, valid, summary, details = {} }: Verdict): Evidence {
  const { anomaly, findingCause } = details;
  const groups = readGroups(details);
  const fields = readFields(details, groups, summary);
  // These had their sentences as signatures.
  const isNamed =
    ['counterexamples', 'examples', 'invariants', 'script', 'custom'].includes(fields.kind) ||
    ('worstKind' in fields && fields.worstKind !== undefined);
  const ofSummary =
    valid === 'invalid' && !isNamed ? `${checker}: ${classifyMessage(summary)}` : undefined;
  const signature = readString(findingCause) ?? ofSummary;
  return {
    ...fields,
    groups,
    ...(isString(anomaly) && { anomaly }),
    ...(signature !== undefined && { signature }),
  };
}

function readFields(details: JsonObject, groups: ExampleGroups, summary: string): Evidence {
  const { rule, declaration, script, advice, worstKind } = details;
  const site = readSite(details.witness);
  if (isString(rule) && isString(declaration) && isObject(script)) return readScript(details, site);
  if (details.isCustom === true || isString(rule))
    return { kind: 'custom', rule: readString(rule), data: details.evidence };

  const violations = filterItems(details.breaches, isInvariantViolation);
  if (violations.length > 0) return { kind: 'invariants', violations };
  const failures = filterItems(details.failures, isFailure);
  const model = filterItems(details.failures, isObject)[0]?.model;
  if (isString(model)) return { kind: 'counterexamples', model, failures };

  const former = filterItems(details.crashes, isObject).map((each) => ({
    lastMessage: each.cause ?? null,
    ...each,
  }));
  const crashes = filterItems(former, isCrash);
  if (crashes.length > 0) {
    const atNs = crashes[0]?.atNs ?? site.atNs;
    return { kind: 'crashes', crashes, site: { ...site, atNs } };
  }
  const thrown = filterItems(details.thrown, isThrown);
  if (thrown.length > 0) return { kind: 'exceptions', thrown };
  const reports = filterItems(details.reports, isReport);
  if (reports.length > 0) return { kind: 'reports', reports, site, advice: readString(advice) };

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
    anomaly: readString(anomaly),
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
