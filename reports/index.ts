import type { Reporter } from '../core/run/reporter.ts';
import { charts } from './charts.ts';
import { html } from './html.ts';
import { junit } from './junit.ts';
import { markdown } from './markdown.ts';

/** All reporters by name. */
export const reporters: Readonly<Record<string, Reporter>> = { html, charts, junit, markdown };
