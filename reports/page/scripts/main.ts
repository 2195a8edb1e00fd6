import { startCharts } from './charts.ts';
import { startCounterexample } from './counterexample.ts';
import { startMessages } from './messages-stage.ts';
import { startOperations } from './operations-stage.ts';
import type { PageData } from './page-data.ts';

// Makes a report interactive. Without scripts, the page still shows its content with static images.

const data = JSON.parse(document.getElementById('page-data')?.textContent ?? '') as PageData;
document.documentElement.classList.add('scripted');
enableCopying();
for (const failure of document.querySelectorAll('.failure')) startCounterexample(failure);
const charts = startCharts(data);
if (data.operations !== null) startOperations(data.operations, charts);
if (data.messages !== null) void startMessages(data.messages);

/** Shows the copy buttons if the browser allows clipboard access. */
function enableCopying(): void {
  // Undefined on pages served over plain HTTP, despite its type.
  const clipboard = navigator.clipboard as Clipboard | undefined;
  if (clipboard === undefined) return;
  for (const button of document.querySelectorAll<HTMLElement>('button[data-copy]')) {
    button.hidden = false;
    button.addEventListener('click', () => {
      const text = document.querySelector(button.dataset.copy ?? '')?.textContent ?? '';
      clipboard.writeText(text).then(
        () => (button.textContent = 'Copied'),
        () => (button.textContent = 'Select and copy by hand'),
      );
    });
  }
}
