/** CSS that the comparison page adds to the shared report style. */
export const comparisonStyle = `
.interval { display: block; width: 100%; min-width: 9rem; height: 1.1rem; }
.interval .zero { stroke: var(--faint); stroke-width: 1; stroke-dasharray: 2 2; }
.interval .reach { stroke: var(--loose); stroke-width: 2; }
.interval .at { fill: var(--loose); }
.interval.better .reach { stroke: var(--good); } .interval.better .at { fill: var(--good); }
.interval.worse .reach { stroke: var(--bad); } .interval.worse .at { fill: var(--bad); }
.mark.none { font-weight: 400; color: var(--faint); }
.compared tbody th.value { min-width: 0; }
.compared td, .compared tbody th { vertical-align: middle; padding-block: 0.4rem; }
.compared .group th { background: var(--raised); font-size: 0.9rem; }
@media (max-width: 640px) {
  .compared td, .compared tbody th { padding-block: 0; white-space: normal; } .compared td.nowrap, .compared td:has(.interval) { grid-column: 1 / -1; }
  .compared tr.group { background: var(--raised); }
}
`.trim();
