import { registeredMetrics } from "./registered-metrics";

it("evaluates the helpers, loops and constants that build a metric", () => {
  const source = `
    const prefix = "kafka";
    const each = (name, help, read) => metrics.gauge(\`\${prefix}_\${name}\`, help, ["topic"], read);
    each("size", "Bytes.", () => size());
    for (const state of ["Empty", "Stable"]) each(state.toLowerCase(), \`\${state} groups.\`, count);
    metrics.counter("total", "Requests.");`;
  expect(registeredMetrics("a.ts", source)).toEqual([
    { name: "kafka_size", type: "gauge", help: "Bytes.", labels: ["topic"] },
    { name: "kafka_empty", type: "gauge", help: "Empty groups.", labels: ["topic"] },
    { name: "kafka_stable", type: "gauge", help: "Stable groups.", labels: ["topic"] },
    { name: "total", type: "counter", help: "Requests.", labels: [] },
  ]);
});

it("rejects a name that is known only at run time", () => {
  expect(() => registeredMetrics("a.ts", "metrics.counter(options.name, 'Help.');")).toThrow(
    "a.ts: cannot evaluate options.name",
  );
});
