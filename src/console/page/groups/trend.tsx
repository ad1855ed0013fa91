/** Line charts of a value over time. */
import type { JSX, TargetedPointerEvent } from 'preact';
import { useState } from 'preact/hooks';
import { formatCompact, formatDuration, formatNumber, formatTimeOfDay } from '../format.ts';
import { axisTop, lineOf, type Sample } from './lag-history.ts';

const SMALL = { width: 60, height: 16 };
const LARGE = { width: 1000, height: 1000 };
/** The positions of the labels on both axes, as shares of their length. */
const TICKS: readonly number[] = [0, 0.5, 1];
const ANCHORS = ['start', 'middle', 'end'] as const;
/** A shorter time axis gets no label in its middle, because it would repeat a neighbour. */
const MIDDLE_LABEL_MS_MIN = 4000;

type Props = { readonly samples: readonly Sample[] };

/** A sparkline next to the current value, if that has changed. It is hidden from screen readers, which read that value. */
export function SmallTrend({ samples }: Props): JSX.Element | null {
  if (samples.every(({ value }) => value === samples[0]!.value)) return null;
  const { width, height } = SMALL;
  return (
    <svg class="trend" viewBox={`0 -1 ${width} ${height + 2}`} aria-hidden="true">
      <path d={lineOf(samples, width, height)} />
    </svg>
  );
}

/** A chart with axes. It shows the value of the latest sample, or of the one under the pointer. */
export function LargeTrend({ name, samples }: Props & { readonly name: string }): JSX.Element {
  const [pointed, setPointed] = useState<number | null>(null);
  const [first, last] = [samples[0]!, samples.at(-1)!];
  const spanMs = last.atMs - first.atMs;
  const highest = Math.max(...samples.map(({ value }) => value));
  const top = axisTop(highest);
  const timeAt = (share: number): number => first.atMs + share * spanMs;
  const marked = pointed === null ? last : nearest(samples, timeAt(pointed));
  const summary = `${name} in the last ${formatDuration(spanMs)}, maximum ${formatNumber(highest)}`;
  const point = ({ currentTarget, clientX }: TargetedPointerEvent<SVGSVGElement>): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    setPointed((clientX - left) / width);
  };
  return (
    <figure class="trend">
      <figcaption>
        <span>{name}, in records</span>
        <span>
          <b>{formatNumber(marked.value)}</b> at {formatTimeOfDay(marked.atMs)}
        </span>
      </figcaption>
      <svg
        role="img"
        aria-label={`${summary}: from ${formatNumber(first.value)} to ${formatNumber(last.value)}`}
        onPointerMove={point}
        onPointerLeave={() => setPointed(null)}
      >
        <Axes top={top} spanMs={spanMs} timeAt={timeAt} />
        <svg
          viewBox={`0 0 ${LARGE.width} ${LARGE.height}`}
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          <path d={lineOf(samples, LARGE.width, LARGE.height, top)} />
        </svg>
        <circle
          cx={percent((marked.atMs - first.atMs) / Math.max(1, spanMs))}
          cy={percent(1 - marked.value / top)}
          r="3.5"
        />
      </svg>
    </figure>
  );
}

type AxesProps = {
  readonly top: number;
  readonly spanMs: number;
  readonly timeAt: (share: number) => number;
};

function Axes({ top, spanMs, timeAt }: AxesProps): JSX.Element {
  const isLabelled = (share: number): boolean =>
    share === 0 || (share === 1 ? spanMs > 0 : spanMs >= MIDDLE_LABEL_MS_MIN);
  return (
    <>
      {TICKS.map((share, i) => (
        <g key={share}>
          <line x1="0" x2="100%" y1={percent(1 - share)} y2={percent(1 - share)} />
          <text class="y-axis" x="-8" y={percent(1 - share)} dy="0.35em" text-anchor="end">
            {formatCompact(share * top)}
          </text>
          {isLabelled(share) && (
            <text class="x-axis" x={percent(share)} y="100%" dy="1.6em" text-anchor={ANCHORS[i]}>
              {formatTimeOfDay(timeAt(share))}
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
