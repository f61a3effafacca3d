import { bars } from "../report/svg";
import { markdown } from "../report/table";

/** The rows of the table. `goal` is Moldau's limit at 3,000 partitions, and `short` the label in the plot. */
const rows = {
  createSeconds: { title: "From creation until each partition has taken a write, s", goal: 10, short: "Create, s" },
  failedSends: { title: "Failed sends", goal: 0 },
  inSyncSeconds: { title: "From the kill of a broker until it is in sync, s", goal: 6, short: "In sync, s" },
  otherCpuSeconds: { title: "CPU time of another broker meanwhile, s", goal: 1.5, short: "Other's CPU, s" },
  memoryMb: { title: "Memory of a broker, 30 s after the last write, MB", goal: 200, short: "Memory, MB" },
  peakMemoryMb: { title: "Peak memory of a broker until the killed one is in sync, MB" },
  idlePercent: {
    title: "A broker's share of a core, 10 to 30 s after the last write, %",
    goal: 2,
    short: "Idle CPU, %",
  },
  scrapeSeconds: { title: "Scrape of all processes, s" },
  consoleSeconds: { title: "Slowest request of the console, s" },
  failoverSeconds: { title: "From the kill of the active controller until a new topic has taken a write, s" },
  rollSeconds: { title: "Rolling restart of the brokers, s", short: "Restart, s" },
  deleteSeconds: { title: "From the deletion of all topics until their files are gone, s", short: "Delete, s" },
};
export type Figures = Partial<Record<keyof typeof rows, number>>;
const entries = Object.entries(rows) as [keyof Figures, { title: string; goal?: number; short?: string }][];

export interface Result {
  title: string;
  partitions: number;
  figures: Figures;
  /** Why figures are missing. */
  note?: string;
}

const GOAL_PARTITIONS = 3_000;
/** For ten times the partitions. */
const GROWTH_MAX = 12;

const nameOf = ({ title, partitions }: Result) => `${title}, ${partitions.toLocaleString("en-US")}`;
const shown = (value: number | undefined) => (value === undefined ? "" : String(Number(value.toPrecision(3))));
const judged = (value: number, limit: number) => `≤ ${limit}: ${value <= limit ? "met" : "MISSED"}`;
const hasFigures = ({ figures }: Result) => Object.keys(figures).length > 0;

export function tableOf(results: readonly Result[]): string {
  const measured = results.filter(hasFigures);
  const ours = (size: number) =>
    results.find(({ title, partitions }) => title === "Moldau" && partitions === size)?.figures;
  const body = entries.map(([key, { title, goal }]) => {
    const [small, large] = [ours(GOAL_PARTITIONS)?.[key], ours(10 * GOAL_PARTITIONS)?.[key]];
    const growth = small === undefined || large === undefined ? undefined : large === small ? 1 : large / small;
    return [
      title,
      ...measured.map(({ figures }) => shown(figures[key])),
      small === undefined || goal === undefined ? "" : judged(small, goal),
      growth === undefined ? "" : `${shown(growth)} ${judged(growth, GROWTH_MAX)}`,
    ];
  });
  const head = ["Partitions with three replicas", ...measured.map(nameOf), "Goal at 3,000", "Growth to 30,000"];
  const notes = results.flatMap((result) => (result.note ? `${nameOf(result)}: ${result.note}` : []));
  return [...markdown([head, ...body], 1), "", ...notes].join("\n");
}

export function plotOf(results: readonly Result[]): string {
  const plotted = entries.filter(([, { short }]) => short !== undefined);
  return bars({
    title: "Partitions with three replicas",
    unit: "logarithmic; lower is better",
    log: true,
    categories: plotted.map(([, { short }]) => short!),
    series: results
      .filter(hasFigures)
      .map((result) => ({ name: nameOf(result), values: plotted.map(([key]) => result.figures[key]) })),
  });
}
