import { FakeTopics } from "../testing/fake-topics";
import { topologyOf } from "../testing/streams-words";
import { configureTopology } from "./configure-topology";

function configure(topology: string, topics: Record<string, number>) {
  const cluster = new FakeTopics();
  for (const [name, count] of Object.entries(topics)) cluster.set(name, count);
  return configureTopology(topologyOf(topology), cluster);
}

it.each([
  ["the largest input", "a,b,>r;<r,#c", { r: 5, c: 5 }],
  ["a chain, in any order", "<s,#c;<r,>s;a,>r", { s: 2, r: 2, c: 2 }],
  ["the count that the topology demands", "a,>r;<r:7,#c", { r: 7, c: 7 }],
  ["the source topic of a join", "b,>r;<r,a,join,#c", { r: 2, c: 2 }],
  ["the larger side of a join of repartition topics", "a,>r;b,>s;<r,<s,join", { r: 5, s: 5 }],
  ["the fixed side of such a join", "a,>r;b,>s;<r:3,<s,join", { r: 3, s: 3 }],
])("gives internal topics the partitions of %s", (_, topology, expected) => {
  const { missingTopics } = configure(topology, { a: 2, b: 5 });
  expect(Object.fromEntries(missingTopics.map(({ name, partitions }) => [name, partitions]))).toEqual(expected);
});

it.each([
  ["a,b,join", "do not have the same number of partitions: [{a=2, b=5}]"],
  ["b,>r;<r:3,a,join", "[3] of repartition topic [r] doesn't match number of partitions [2]"],
  ["a,#b", "Existing topic b has different number of partitions: expected 2, found 5"],
  ["huge;huge", "has 120000 tasks"],
])("assigns no task of %s", (topology, detail) => {
  const { problem, taskCounts, missingTopics } = configure(topology, { a: 2, b: 5, huge: 60_000 });
  expect(problem).toEqual({ statusCode: 2, statusDetail: expect.stringContaining(detail) });
  expect([taskCounts.size, missingTopics]).toEqual([0, []]);
});
