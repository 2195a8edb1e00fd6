import type { Json, JsonObject } from '../../core/json.ts';
import { inferDateOrder } from './dates.ts';
import {
  type Clock,
  type TimeScale,
  type TimeUnit,
  createClock,
  findEpochUnit,
  inferTimeScale,
  parseUnitSuffix,
  parseWithUnit,
  timeUnits,
} from './times.ts';
import { type InputReport, quote } from './input-report.ts';
import { type Layout, compileGetter, nameField } from './layout.ts';

type TimeRole = 'time' | 'start' | 'end';

/** Reads the times and durations of one file in nanoseconds since its first time. */
export class TimeFields {
  private readonly layout: Layout;
  private readonly inputReport: InputReport;
  private readonly clock: Clock;
  readonly units: Readonly<Record<TimeRole | 'duration', TimeUnit>>;

  constructor(layout: Layout, sample: readonly JsonObject[], inputReport: InputReport) {
    this.layout = layout;
    this.inputReport = inputReport;
    const main =
      (['start', 'end'] as const).find((role) => layout.fields[role].length > 0) ?? 'time';
    const times = sample
      .map(compileGetter(layout.fields[main]))
      .filter((time) => time !== undefined);
    this.clock = createClock(inferDateOrder(times));
    const given = layout.mapping.timeUnit;
    let scale: TimeScale =
      given === undefined
        ? inferTimeScale(times, nameField(layout, main))
        : { unit: given, source: 'stated' };
    const hasDuration = layout.fields.duration.length > 0;
    const epochUnit = hasDuration ? findEpochUnit(Number(times[0])) : undefined;
    if (scale.source !== 'stated' && epochUnit !== undefined)
      scale = { unit: epochUnit, source: 'guessed' };
    const isKnown = scale.source === 'stated' || epochUnit !== undefined;
    const duration = hasDuration ? this.chooseDurationUnit(scale, main, isKnown) : scale.unit;
    if (scale.source === 'guessed') inputReport.notes.add(`guessed --time-unit ${scale.unit}`);
    const end = given ?? parseUnitSuffix(nameField(layout, 'end')) ?? scale.unit;
    this.units = { time: scale.unit, start: scale.unit, end, duration };
  }

  /** Returns undefined for a missing time, and reports a value that is not a time. */
  readTime(role: TimeRole, value: Json | undefined, line: number): number | undefined {
    // Jepsen writes -1 for an event without a time.
    if (role === 'time' && typeof value === 'number' && value < 0) return undefined;
    const timeNs = this.clock(value, role === 'end' ? this.units.end : this.units.start);
    if (timeNs === undefined || !Number.isNaN(timeNs)) return timeNs;
    this.reportValue(role, value, line);
    return undefined;
  }

  readDuration(value: Json | undefined, line: number): number | undefined {
    if (value === undefined || value === null || value === '' || Number(value) < 0)
      return undefined;
    const durationNs = Math.round(
      parseWithUnit(value) ?? Number(value) * timeUnits[this.units.duration],
    );
    if (typeof value !== 'object' && typeof value !== 'boolean' && Number.isFinite(durationNs))
      return durationNs;
    this.reportValue('duration', value, line);
    return undefined;
  }

  /** The units of the time and of the duration decide which operations overlap, so both must be known. */
  private chooseDurationUnit(scale: TimeScale, main: TimeRole, isScaleKnown: boolean): TimeUnit {
    const { layout, inputReport } = this;
    const { durationUnit, timeUnit } = layout.mapping;
    const unit = durationUnit ?? parseUnitSuffix(nameField(layout, 'duration')) ?? timeUnit;
    if (unit !== undefined && isScaleKnown) return unit;
    const field = nameField(layout, unit === undefined ? 'duration' : main);
    const flag = unit === undefined && isScaleKnown ? '--duration-unit' : '--time-unit';
    inputReport.report('unit', {
      field,
      problem: `the unit of ${quote(field)} is unknown (${flag} states it)`,
    });
    return unit ?? scale.unit;
  }

  private reportValue(role: TimeRole | 'duration', value: Json | undefined, line: number): void {
    const field = nameField(this.layout, role);
    const expected =
      role === 'duration' ? 'a number' : 'a number or a date such as 2026-01-31T12:00:00.5Z';
    this.inputReport.report(`time ${field}`, {
      field,
      line,
      problem: `${quote(field)}: ${quote(value)} is not ${expected}`,
    });
  }
}
