import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LifeCycle, type LifeEvent } from "./life-cycle";

const transcripts = readFileSync(join(__dirname, "../../testdata/life-cycle.txt"), "utf8")
  .trim()
  .split(/(?:\r?\n){2}/)
  .map((text) => text.split(/\r?\n/));

it.each(transcripts.map(([title, ...lines]) => ({ title: title!, lines })))("$title", ({ title, lines }) => {
  const life = new LifeCycle<string>(title.startsWith("runtime") ? "runtime" : "application");
  const actual = lines.map((line) => {
    const [event, topology] = line.split(" ") as [LifeEvent, string];
    const actions = life.step(topology, event).join(", ");
    return `${event} ${topology} -> ${life.phaseOf(topology) ?? "gone"}${actions && `: ${actions}`}`;
  });
  expect(actual).toEqual(lines);
});
