// The story of a violation that comes with the fewest requests that show it.
import type { Reproduction } from '../../core/verdict/evidence.ts';
import { findReproduction } from '../../diagnosis/reproduction.ts';
import type { Scene } from '../../diagnosis/scene.ts';
import type { Explanation, Lead } from './explanation.ts';

export const reproductionTitles = {
  requests: 'These requests have shown it again on new processes',
  commands: 'To repeat it, put the address of a node in place of NODE, and add any `api.headers`',
};

export function explainReproduction({
  finding,
  part,
  results,
  settings = [],
}: Scene): Explanation | undefined {
  const reproduction = findReproduction(part);
  if (reproduction === undefined) return undefined;
  const others = (results.causes ?? []).filter(
    ({ violation }) => violation.signature !== finding.signature,
  );
  const mainNotes = others.map(({ violation }) => `Also invalid: ${violation.summary}`);
  const notes = [adviseDeclaration(reproduction), ...mainNotes];
  return {
    schema: 1,
    headline: results.reason ?? results.verdict.summary,
    summary: part.summary,
    atNs: 0,
    lead: toLead(reproduction),
    reproduction,
    steps: [],
    notes,
    mainNotes,
    leaders: [],
    story: [`${reproductionTitles.requests}:`, ...reproduction.requests, ...notes],
    settings,
    nodes: [],
  };
}

export function toLead({ requests, commands }: Reproduction): Lead {
  const stacks = [
    { title: reproductionTitles.requests, stack: requests },
    ...(commands ? [{ title: reproductionTitles.commands, stack: commands }] : []),
  ];
  return { paragraphs: [], stacks };
}

export function adviseDeclaration({ declaration, survived }: Reproduction): string {
  if (survived === undefined) return `If this is intended, add to \`api\`: ${declaration}`;
  return `The answer survives ${survived.join(' and ')}. If the service promises no more, pass --nemesis ${survived.join(',')}`;
}
