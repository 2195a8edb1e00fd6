/**
 * Makes a timeline interactive. Hovering or focusing a step shows its details, and the arrow keys
 * move from step to step.
 */
export function startCounterexample(failure: Element): void {
  const details = failure.querySelector<HTMLElement>('.details');
  const operations = [...failure.querySelectorAll<SVGElement>('[data-order]')].sort(
    (a, b) => Number(a.dataset.order) - Number(b.dataset.order),
  );
  const first = operations.find((each) => each.classList.contains('culprit')) ?? operations[0];
  if (details === null || first === undefined) return;
  let current = first;
  const show = (operation: SVGElement): void => {
    current = operation;
    details.textContent = operation.getAttribute('aria-label');
    for (const each of operations) {
      each.tabIndex = each === operation ? 0 : -1;
      each.classList.toggle('current', each === operation);
    }
  };
  const step = (by: number): SVGElement | undefined => operations[operations.indexOf(current) + by];
  for (const operation of operations) {
    operation.addEventListener('pointerenter', () => show(operation));
    operation.addEventListener('focus', () => show(operation));
    operation.addEventListener('keydown', (event) => {
      const by = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
      if (by === undefined) return;
      event.preventDefault();
      step(by)?.focus();
    });
  }
  details.hidden = false;
  show(first);
  pinRowLabels(failure);
  scrollTo(failure, first);
}

/** Keeps the row labels visible while the timeline scrolls. */
function pinRowLabels(failure: Element): void {
  const stage = failure.querySelector('.stage');
  const names = stage?.querySelector('.names') ?? null;
  const picture = stage?.querySelector('svg') ?? null;
  if (stage === null || names === null || picture === null) return;
  stage.addEventListener('scroll', () => {
    // CSS may scale the SVG.
    const scale = picture.getBoundingClientRect().width / Number(picture.getAttribute('width'));
    names.setAttribute('transform', `translate(${String(stage.scrollLeft / scale)},0)`);
  });
}

function scrollTo(failure: Element, operation: SVGElement): void {
  const stage = failure.querySelector('.stage');
  if (stage === null) return;
  const { left, width } = stage.getBoundingClientRect();
  const names = stage.querySelector('.names')?.getBoundingClientRect().width ?? 0;
  const box = operation.getBoundingClientRect();
  // Center the operation beside the labels. If it is too wide, show its start.
  const aside = Math.max(8, (width - names - box.width) / 2);
  stage.scrollLeft += box.left - left - names - aside;
}
