import { goalResults } from "../goals";
import type { Results } from "../measurement";
import { baseIs } from "../points";
import { markdown } from "./table";
import { warmth } from "./warmth";

const figure = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toPrecision(3);

/** The table of docs/reference/performance.md with its method, in markdown: every comparison that was measured, met or not. */
export function manualTable(results: Results): string[] {
  const { machine, systems, measurements } = results;
  const rows = [["", "Moldau", "The other", "Ratio", "Pairs", "Goal", "Bound"]];
  let lastGroup = "";
  for (const { group, goal, wanted, met, pairs, bound } of goalResults(measurements)) {
    if (pairs === undefined) continue;
    if (group !== lastGroup) rows.push([`**${group}**`, "", "", "", "", "", ""]);
    lastGroup = group;
    const { ours, theirs, shown, count } = pairs;
    const verdict = met ? wanted : `${wanted}, not met${bound?.met === false ? ", nor by the bound" : ""}`;
    rows.push([goal, figure(ours), figure(theirs), shown, String(count), verdict, bound?.shown ?? ""]);
  }
  const kafka = systems.find(({ name }) => name === "kafka")?.title;
  const congestion = machine["TCP congestion control"];
  const setting = [
    kafka,
    `Node ${machine.Node}`,
    machine.JVM,
    machine.CPU,
    machine.Memory,
    congestion && `TCP with ${congestion}`,
  ].filter(Boolean);
  return [
    `\`npm run bench -- --table\`: ${setting.join(", ")}.`,
    `Unless a row says otherwise, the load is the ${baseIs}.`,
    ...warmth(results),
    "Ratios are medians of runs in turn, with the smallest and the largest. They say more than rates: the clients share the cores.",
    "",
    ...markdown(rows, 1),
  ];
}
