/**
 * Writes metrics in the two formats that Prometheus reads: its own text format 0.0.4, and OpenMetrics 1.0.
 *
 * Invariants: the samples of a family directly follow its TYPE and HELP lines; a counter's name ends in `_total`, which
 * OpenMetrics omits from the family name; OpenMetrics ends with `# EOF`.
 */
import type { DurationsView } from '../durations.ts';

export type MetricsFormat = 'prometheus' | 'openmetrics';
export type Labels = { readonly [name: string]: string | number };

const NO_LABELS: Labels = {};
/** The characters that need a backslash in a label's value. */
const ESCAPED = /[\\"\n]/g;

export class MetricsText {
  private readonly format: MetricsFormat;
  private lines: string[];

  constructor(format: MetricsFormat) {
    this.format = format;
    this.lines = [];
  }

  /** Writes a gauge with a single sample. */
  gauge(name: string, help: string, value: number): void {
    this.beginGauge(name, help);
    this.sample(name, value);
  }

  counter(name: string, help: string, value: number): void {
    this.beginCounter(name, help);
    this.sample(name, value);
  }

  /** Begins a counter if the name ends in `_total`, and otherwise a gauge. */
  begin(name: string, help: string): void {
    if (name.endsWith('_total')) this.beginCounter(name, help);
    else this.beginGauge(name, help);
  }

  beginGauge(name: string, help: string): void {
    this.writeHeader(name, 'gauge', help);
  }

  beginCounter(name: string, help: string): void {
    const family = this.format === 'openmetrics' ? name.replace(/_total$/, '') : name;
    this.writeHeader(family, 'counter', help);
  }

  sample(name: string, value: number, labels: Labels = NO_LABELS): void {
    this.lines.push(`${name}${labelsText(labels)} ${numberText(value)}\n`);
  }

  /** Writes a histogram of durations, converted from milliseconds to seconds. */
  histogram(
    name: string,
    help: string,
    { histogram, count, totalMs }: DurationsView,
    labels: Labels = NO_LABELS,
  ): void {
    this.writeHeader(name, 'histogram', help);
    let atMost = 0;
    for (const bucket of histogram) {
      atMost += bucket.count;
      this.sample(`${name}_bucket`, atMost, {
        ...labels,
        le: this.boundText(bucket.atMostMs / 1000),
      });
    }
    this.sample(`${name}_sum`, totalMs / 1000, labels);
    this.sample(`${name}_count`, count, labels);
  }

  end(): void {
    if (this.format === 'openmetrics') this.lines.push('# EOF\n');
  }

  /** Returns the text written since the last call. */
  take(): string {
    const text = this.lines.join('');
    this.lines = [];
    return text;
  }

  private writeHeader(family: string, type: string, help: string): void {
    const escaped = help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
    const quoted = this.format === 'openmetrics' ? escaped.replaceAll('"', '\\"') : escaped;
    this.lines.push(`# HELP ${family} ${quoted}\n# TYPE ${family} ${type}\n`);
  }

  /** Formats a bucket bound. OpenMetrics requires it to look like a floating-point number. */
  private boundText(bound: number): string {
    const text = numberText(bound);
    return this.format === 'openmetrics' && /^\d+$/.test(text) ? `${text}.0` : text;
  }
}

function labelsText(labels: Labels): string {
  let text = '';
  for (const name in labels) {
    const value = String(labels[name]).replace(ESCAPED, escapeCharacter);
    text += `${text === '' ? '{' : ','}${name}="${value}"`;
  }
  return text === '' ? '' : `${text}}`;
}

function escapeCharacter(character: string): string {
  return character === '\n' ? '\\n' : `\\${character}`;
}

function numberText(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : String(value);
}
