/** Line charts of values over time. */
import type { JSX, TargetedPointerEvent } from 'preact';
import { useState } from 'preact/hooks';
import {
  formatCompact,
  formatDuration,
  formatNumber,
  formatSize,
  formatTimeOfDay,
} from '../format.ts';
import { axisTop, lineOf, type Sample, splitAtGaps } from './lag-history.ts';

const SMALL = { width: 60, height: 16 };
/** The width and height of a chart's coordinate system, which is stretched to fit. */
const SIZE = 1000;
/** The positions of the labels on both axes, as shares of their length. */
const TICKS: readonly number[] = [0, 0.5, 1];
const ANCHORS = ['start', 'middle', 'end'] as const;
/** A shorter time axis gets no label in its middle, because it would repeat a neighbour. */
const MIDDLE_LABEL_MS_MIN = 4000;

/** A sparkline next to the current value, if that has changed. It is hidden from screen readers, which read that value. */
export function SmallTrend({
  samples,
}: {
  readonly samples: readonly Sample[];
}): JSX.Element | null {
  if (samples.every(({ value }) => value === samples[0]!.value)) return null;
  const { width, height } = SMALL;
  return (
    <svg class="trend" viewBox={`0 -1 ${width} ${height + 2}`} aria-hidden="true">
      <path d={lineOf(samples, width, height)} />
    </svg>
  );
}

export type Series = {
  /** The name in the legend. Empty if the chart has only one series. */
  readonly name: string;
  readonly colour: 'blue' | 'green' | 'amber' | 'violet';
  readonly samples: readonly Sample[];
};

type ChartProps = {
  readonly name: string;
  /** What is counted, such as `records`. Sizes in `bytes` are shown with their own units. */
  readonly unit: string;
  readonly series: readonly Series[];
  /** Shown while there are no samples. */
  readonly empty?: string;
};

/** A chart with axes. It shows the values of the latest samples, or of those under the pointer. */
export function Chart({
  name,
  unit,
  series: given,
  empty = 'Collecting data…',
}: ChartProps): JSX.Element {
  const [pointed, setPointed] = useState<number | null>(null);
  const series = given.filter(({ samples }) => samples.length > 0);
  const isSize = unit === 'bytes';
  const title = (
    <span class="title">
      {name}
      {!isSize && <small> {unit}</small>}
    </span>
  );
  if (series.length === 0) {
    return (
      <figure class="trend">
        <figcaption>{title}</figcaption>
        <p class="empty">{empty}</p>
      </figure>
    );
  }
  const all = series.flatMap(({ samples }) => samples);
  const firstMs = Math.min(...all.map(({ atMs }) => atMs));
  const spanMs = Math.max(...all.map(({ atMs }) => atMs)) - firstMs;
  const highest = Math.max(...all.map(({ value }) => value));
  const scale = isSize ? 1024 ** Math.floor(Math.log2(Math.max(1, highest)) / 10) : 1;
  const frame = { firstMs, spanMs, top: axisTop(highest / scale) * scale };
  const format = (value: number): string =>
    isSize ? formatSize(value) : formatNumber(value < 100 ? value : Math.round(value));
  const marked = series.map(({ samples }) => nearest(samples, firstMs + (pointed ?? 1) * spanMs));
  const { samples } = series[0]!;
  const range = `from ${format(samples[0]!.value)} to ${format(samples.at(-1)!.value)}`;
  const summary = `${name} in the last ${formatDuration(spanMs)}, maximum ${format(highest)}: ${range}`;
  const point = ({ currentTarget, clientX }: TargetedPointerEvent<SVGSVGElement>): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    setPointed((clientX - left) / width);
  };
  return (
    <figure class="trend">
      <figcaption>
        {title}
        <span class="legend">
          {series.map((it, i) => (
            <span key={it.name} class={it.name === '' ? '' : `key ${it.colour}`}>
              <b>{format(marked[i]!.value)}</b>
              {it.name && ` ${it.name}`}
            </span>
          ))}
          <span> at {formatTimeOfDay(marked[0]!.atMs)}</span>
        </span>
      </figcaption>
      <svg
        role="img"
        aria-label={summary}
        onPointerMove={point}
        onPointerLeave={() => setPointed(null)}
      >
        <Axes frame={frame} format={isSize ? formatSize : formatCompact} />
        {series.map((it, i) => (
          <Line key={it.name} frame={frame} marked={marked[i]!} {...it} />
        ))}
      </svg>
    </figure>
  );
}

/** The ranges of a chart's axes. */
type Frame = { readonly firstMs: number; readonly spanMs: number; readonly top: number };

function Line({
  frame,
  marked,
  colour,
  samples,
}: Series & { readonly frame: Frame; readonly marked: Sample }): JSX.Element {
  const xOf = ({ atMs }: Sample): number =>
    frame.spanMs === 0 ? 1 : (atMs - frame.firstMs) / frame.spanMs;
  const yOf = ({ value }: Sample): number => 1 - value / frame.top;
  const runs = splitAtGaps(samples);
  const pathOf = (run: readonly Sample[]): string =>
    `M${run.map((it) => `${Math.round(xOf(it) * SIZE)} ${Math.round(yOf(it) * SIZE)}`).join('L')}`;
  const areaOf = (run: readonly Sample[]): string =>
    `${pathOf(run)}V${SIZE}H${Math.round(xOf(run[0]!) * SIZE)}Z`;
  return (
    <g class={colour}>
      <svg viewBox={`0 0 ${SIZE} ${SIZE}`} preserveAspectRatio="none" aria-hidden="true">
        <path class="area" d={runs.map(areaOf).join('')} />
        <path d={runs.map(pathOf).join('')} />
      </svg>
      <circle cx={percent(xOf(marked))} cy={percent(yOf(marked))} r="3" />
    </g>
  );
}

function Axes({
  frame: { firstMs, spanMs, top },
  format,
}: {
  readonly frame: Frame;
  readonly format: (value: number) => string;
}): JSX.Element {
  const isLabelled = (share: number): boolean =>
    share === 1 || (share === 0 ? spanMs > 0 : spanMs >= MIDDLE_LABEL_MS_MIN);
  return (
    <>
      {TICKS.map((share, i) => (
        <g key={share}>
          <line x1="0" x2="100%" y1={percent(1 - share)} y2={percent(1 - share)} />
          <text class="y-axis" x="-8" y={percent(1 - share)} dy="0.35em" text-anchor="end">
            {format(share * top)}
          </text>
          {isLabelled(share) && (
            <text class="x-axis" x={percent(share)} y="100%" dy="1.6em" text-anchor={ANCHORS[i]}>
              {formatTimeOfDay(firstMs + share * spanMs)}
            </text>
          )}
        </g>
      ))}
    </>
  );
}

function nearest(samples: readonly Sample[], atMs: number): Sample {
  const distance = (it: Sample): number => Math.abs(it.atMs - atMs);
  return samples.reduce((best, it) => (distance(it) < distance(best) ? it : best));
}

function percent(share: number): string {
  return `${share * 100}%`;
}
