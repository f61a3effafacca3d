import { ZERO_UUID } from "@moldau/base";
import { setAsideText } from "./set-aside-text";

const saved = (origin: string) => ({ name: `${origin}.unmirrored-1`, sourceTopicId: ZERO_UUID });
const copied = (name: string) => ({ name, sourceTopicId: "AAAAAAAAAAAAAAAAAAAAAQ" });

it("offers only the input that this failback has set aside to be produced again", () => {
  const topics = [...["orders", "TOTALS", "commands", "app-counts-changelog"].map(saved), copied("old.unmirrored-1")];
  const text = setAsideText(topics, [
    { kind: "query", outputs: ["TOTALS"], stateTopics: [] },
    { kind: "sql", outputs: [], stateTopics: ["commands"] },
  ]);
  expect(text.split("\n\n")).toEqual([
    expect.stringContaining("are in orders.unmirrored-1. Produce those"),
    expect.stringContaining("TOTALS.unmirrored-1, commands.unmirrored-1, app-counts-changelog.unmirrored-1. Do not"),
    expect.stringContaining("still had old.unmirrored-1 from before"),
    expect.stringContaining("at the standby"),
  ]);
});

it("is empty if nothing was set aside", () => {
  expect(setAsideText([copied("orders")], [])).toBe("");
});
