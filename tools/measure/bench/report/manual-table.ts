import { goalResults, groups } from "../goals";
import type { Results } from "../measurement";
import { baseIs } from "../points";
import { markdown } from "./table";
import { warmth } from "./warmth";

/** For each group of comparisons, the heading of its table and the names of the two sides. */
const tables = [
  { group: groups.one, heading: "### Single process", sides: ["Moldau", "Apache Kafka"] },
  { group: groups.three, heading: "### Three brokers", sides: ["Moldau", "Apache Kafka"] },
  { group: groups.oneTls, heading: "### TLS", sides: ["Single process", "Apache Kafka"] },
  { group: groups.coresTls, heading: "### TLS", sides: ["A broker per core", "Apache Kafka"] },
  { group: groups.gateway, heading: "## Separate processes", sides: ["Standalone gateway", "Single process"] },
  {
    group: groups.bare,
    heading: "## Comparison with a bare socket and file",
    sides: ["Single process", "Bare system"],
  },
  { group: groups.growth, heading: "## Capacity", sides: ["1,000 partitions", "10 partitions"] },
];

const figure = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toPrecision(3);

/** The method and the tables of docs/reference/performance.md, in Markdown, with every comparison that was measured. */
export function manualTable(results: Results): string[] {
  const measured = goalResults(results.measurements).filter(({ pairs }) => pairs !== undefined);
  const sections = tables.flatMap(({ group, heading, sides }) => {
    const own = measured.filter((result) => result.group === group);
    if (own.length === 0) return [];
    const hasBaseline = own.some(({ baseline }) => baseline !== undefined);
    const rows = own.map(({ goal, pairs, baseline = "" }) => {
      const { ours, theirs, shown, count } = pairs!;
      return [goal, figure(ours), figure(theirs), shown, String(count), ...(hasBaseline ? [baseline] : [])];
    });
    const header = ["Measurement", ...sides, "Ratio", "Runs", ...(hasBaseline ? ["Baseline ratio"] : [])];
    return ["", heading, "", ...markdown([header, ...rows], 1)];
  });
  return [...method(results), ...sections];
}

function method(results: Results): string[] {
  const { machine, systems, rounds } = results;
  const congestion = machine["TCP congestion control"];
  const setting = [
    systems.find(({ name }) => name === "kafka")?.title,
    `Node ${machine.Node}`,
    machine.JVM,
    machine.CPU,
    machine.Memory,
    congestion && `TCP with ${congestion}`,
  ].filter(Boolean);
  return [
    "### Method",
    "",
    `The following tables come from \`npm run bench -- --table --rounds ${rounds}\`: ${setting.join(", ")}.`,
    `Unless a row says otherwise, the load is the ${baseIs}.`,
    ...warmth(results),
  ];
}
