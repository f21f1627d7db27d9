import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatLatency, formatRate, unknown } from '../lib/format.js';
import type { Measure, Point, Timeline } from './timeline.js';

interface Chart {
  readonly title: string;
  readonly isClusterWide?: boolean;
  readonly lines: readonly (readonly [Measure, label: string])[];
  readonly format: (value: number) => string;
}

const charts: readonly Chart[] = [
  { title: 'Writes per second', isClusterWide: true, lines: [['writes', 'applied']], format: formatRate },
  {
    title: 'Requests per second',
    lines: [
      ['requests', 'all'],
      ['failures', 'failed'],
    ],
    format: formatRate,
  },
  {
    title: 'Write latency',
    lines: [
      ['writeP50', 'p50'],
      ['writeP99', 'p99'],
    ],
    format: formatLatency,
  },
  {
    title: 'Disk sync latency',
    lines: [
      ['syncP50', 'p50'],
      ['syncP99', 'p99'],
    ],
    format: formatLatency,
  },
];

const height = 140;
const spanMsMin = 30_000;

export function Plots({ timeline }: { readonly timeline: Timeline }): VNode {
  return (
    <div class="plots">
      {charts.map((chart) => (
        <Plot key={chart.title} chart={chart} timeline={timeline} />
      ))}
    </div>
  );
}

function Plot({ chart, timeline: { points, last } }: { readonly chart: Chart; readonly timeline: Timeline }): VNode {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [hovered, setHovered] = useState<number | null>(null);
  useLayoutEffect(() => {
    if (box.current === null) {
      return undefined;
    }
    plot.current = new uPlot(optionsOf(chart, box.current, setHovered), dataOf(chart, points), box.current);
    return keepFitted(plot.current, box.current);
  }, []);
  useLayoutEffect(() => plot.current?.setData(dataOf(chart, points)), [points]);
  const isEmpty = !points.some((point) => chart.lines.some(([measure]) => typeof point[measure] === 'number'));
  return (
    <figure class="card plot">
      <figcaption>
        <div class="row">
          <strong class="grow">{chart.title}</strong>
          <span class="muted">{chart.isClusterWide ? 'cluster' : last.node}</span>
        </div>
        <div class="row">
          {chart.lines.map(([measure, label], index) => {
            const value = points.at(hovered ?? -1)?.[measure] ?? null;
            return (
              <span class={`legend line-${index}`}>
                {label} <b>{value === null ? unknown : chart.format(value)}</b>
              </span>
            );
          })}
        </div>
      </figcaption>
      <div ref={box} class="canvas" role="img" aria-label={`${chart.title} since the page was opened`} />
      {isEmpty && <p class="no-data muted">{points.length < 2 ? 'Measuring…' : 'No writes at this node yet'}</p>}
    </figure>
  );
}

function dataOf({ lines }: Chart, points: readonly Point[]): uPlot.AlignedData {
  return [
    points.map(({ timeMs }) => timeMs),
    ...lines.map(([measure]) => points.map((point) => point[measure] ?? null)),
  ];
}

function optionsOf({ lines, format }: Chart, box: HTMLElement, onHover: (index: number | null) => void): uPlot.Options {
  const style = getComputedStyle(box);
  const color = (name: string) => (): string => style.getPropertyValue(name);
  const axis = { stroke: color('--muted'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  return {
    width: box.clientWidth,
    height,
    ms: 1,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: {
      setCursor: [
        ({ cursor }) => {
          onHover(cursor.idx ?? null);
        },
      ],
    },
    scales: {
      x: {
        range: ({ data: [times] }) => [
          times[0] ?? 0,
          Math.max(times[times.length - 1] ?? 0, (times[0] ?? 0) + spanMsMin),
        ],
      },
      y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : 1] },
    },
    axes: [
      { ...axis, size: 24, space: 64, grid: { show: false }, values: '{HH}:{mm}:{ss}' },
      {
        ...axis,
        size: 50,
        space: 28,
        grid: { stroke: color('--border'), width: 1 },
        values: (_plot, ticks) => ticks.map(format),
      },
    ],
    series: [
      {},
      ...lines.map((_line, index) => ({
        stroke: color(`--line-${index}`),
        fill: index === 0 ? color('--line-fill') : undefined,
        width: 1.5,
        points: { show: false, size: 4, fill: color(`--line-${index}`), filter: isolatedPoints },
      })),
    ],
  };
}

/** A measurement between two gaps has no line, so it needs a dot. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const values = Array.from(data[series] ?? [], (value) => typeof value === 'number');
  return values.flatMap((isKnown, index) => (isKnown && !values[index - 1] && !values[index + 1] ? [index] : []));
}

/** Follows the width and the color scheme. @returns A function that destroys the plot. */
function keepFitted(plot: uPlot, box: HTMLElement): () => void {
  const fit = (): void => {
    plot.setSize({ width: box.clientWidth, height });
  };
  const observer = new ResizeObserver(fit);
  const scheme = matchMedia('(prefers-color-scheme: dark)');
  observer.observe(box);
  scheme.addEventListener('change', fit);
  return () => {
    observer.disconnect();
    scheme.removeEventListener('change', fit);
    plot.destroy();
  };
}
