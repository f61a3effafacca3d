import type { LoadSample } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { useEvent, useRead } from "../state/hooks";
import { byteRate, clock, count, millis, percent, perSecond } from "../text/units";
import { Await } from "./basics";

const STEP_MS = 10_000;
const HOUR_MS = 3_600_000;
const SPAN_MS_MIN = 60_000;
const HEIGHT = 132;

/** The definition of one chart. Each line reads its value from a sample. */
interface Kind {
  title: string;
  lines: { of(sample: LoadSample | undefined): number | null | undefined; label?: string }[];
  format(value: number | null | undefined): string;
  /** The axis reaches at least so far, so that noise does not look like load. */
  top: number;
}

const kinds: Kind[] = [
  {
    title: "Throughput",
    lines: [
      { of: (sample) => sample?.bytesIn, label: "in" },
      { of: (sample) => sample?.bytesOut, label: "out" },
    ],
    format: byteRate,
    top: 1000,
  },
  { title: "Requests", lines: [{ of: (sample) => sample?.requests }], format: perSecond, top: 10 },
  { title: "Produce time, 99 % within", lines: [{ of: (sample) => sample?.produceP99Ms }], format: millis, top: 10 },
  { title: "Event loop use, highest", lines: [{ of: (sample) => sample?.busy }], format: percent, top: 1 },
];

const connections: Kind = {
  title: "Connections",
  lines: [{ of: (sample) => sample?.clients?.connections }],
  format: count,
  top: 10,
};

/** Charts of up to an hour of load, for the cluster or for one node's process. */
export function LoadCharts({ node }: { node?: number }) {
  const loaded = useRead("load", { node });
  return (
    <Await loaded={loaded}>
      {(samples) => (
        <div class="charts">
          {kinds.map((kind) => (
            <Chart key={kind.title} kind={kind} samples={samples} />
          ))}
          {node !== undefined && samples.at(-1)?.clients && <Chart kind={connections} samples={samples} />}
        </div>
      )}
    </Await>
  );
}

function Chart({ kind, samples }: { kind: Kind; samples: LoadSample[] }) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [pointedMs, setPointedMs] = useState<number | undefined>(undefined);
  useLayoutEffect(() => {
    const element = box.current!;
    const made = (plot.current = new uPlot(
      optionsOf(kind, element.clientWidth, setPointedMs),
      dataOf(kind, samples),
      element,
    ));
    const sizes = new ResizeObserver(
      () => element.clientWidth !== made.width && made.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    sizes.observe(element);
    return () => {
      sizes.disconnect();
      made.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current!.setData(dataOf(kind, samples)), [samples]);
  useEvent(window, "theme", () => plot.current!.redraw());
  const shown = pointedMs === undefined ? samples.at(-1) : samples.find(({ atMs }) => atMs === pointedMs);
  return (
    <figure class="card chart">
      <figcaption>
        <span>
          {kind.title}
          <time>{pointedMs !== undefined && clock(pointedMs)}</time>
        </span>
        {kind.lines.map(({ of, label }, i) => (
          <strong key={i}>
            {kind.format(of(shown))} <small class={`line-${i}`}>{label}</small>
          </strong>
        ))}
      </figcaption>
      <div ref={box} aria-hidden />
    </figure>
  );
}

/** Converts samples to uPlot's columns: the times, and then the values of each line. A step without a sample is a gap. */
function dataOf({ lines }: Kind, samples: LoadSample[]): uPlot.AlignedData {
  const endMs = samples.at(-1)?.atMs ?? Date.now();
  const spanMs = Math.min(HOUR_MS, Math.max(SPAN_MS_MIN, endMs - (samples[0]?.atMs ?? endMs)));
  const times = Array.from({ length: spanMs / STEP_MS + 1 }, (_, i) => endMs - spanMs + i * STEP_MS);
  const byTime = new Map(samples.map((sample) => [sample.atMs, sample]));
  return [times, ...lines.map(({ of }) => times.map((atMs) => of(byTime.get(atMs)) ?? null))];
}

/** The options of uPlot. Colours are functions that read CSS variables, so that a redraw follows a change of the theme. */
function optionsOf(
  { lines, format, top }: Kind,
  width: number,
  onPoint: (atMs: number | undefined) => void,
): uPlot.Options {
  const colour =
    (name: string, alpha = "") =>
    () =>
      getComputedStyle(document.documentElement).getPropertyValue(name) + alpha;
  const axis = {
    stroke: colour("--muted"),
    font: `11px ${getComputedStyle(document.body).fontFamily}`,
    ticks: { show: false },
  };
  const isAlone = (values: ArrayLike<number | null | undefined>, i: number) =>
    (values[i - 1] ?? values[i + 1] ?? null) === null;
  return {
    width,
    height: HEIGHT,
    ms: 1,
    padding: [8, 20, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "load" } },
    scales: { y: { range: (_plot, _min, max) => [0, max > top ? 1.1 * max : top] } },
    axes: [
      {
        ...axis,
        size: 24,
        space: 56,
        incrs: [1, 2, 5, 10, 15, 30, 60].map((minutes) => minutes * 60_000),
        grid: { show: false },
        values: (_, ticks) => ticks.map((ms) => clock(ms).slice(0, 5)),
      },
      {
        ...axis,
        size: 66,
        space: 24,
        grid: { stroke: colour("--border"), width: 1 },
        values: (_, ticks) => ticks.map((value) => (value === 0 ? "0" : format(value))),
      },
    ],
    series: [
      {},
      ...lines.map((_, i): uPlot.Series => ({
        stroke: colour(`--line-${i}`),
        fill: i === 0 ? colour("--line-0", "1f") : undefined,
        width: 1.75,
        // A sample without neighbours has no line.
        points: {
          show: false,
          size: 5,
          fill: colour(`--line-${i}`),
          filter: ({ data }, series) => [...data[0].keys()].filter((at) => isAlone(data[series]!, at)),
        },
      })),
    ],
    hooks: { setCursor: [({ cursor, data }) => onPoint(data[0][cursor.idx ?? -1])] },
  };
}
