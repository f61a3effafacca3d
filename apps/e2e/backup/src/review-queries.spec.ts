import { ALWAYS, NEVER, reviewWorkloads, type TextRecord } from "@moldau/workloads";

it("pauses a query and its readers once, and rebuilds them in order", async () => {
  const table = (name: string) => ({ kind: "TABLE", name, topic: name, isInferred: true });
  const records: TextRecord[] = [
    ["A", "IN"],
    ["B", "A"],
    ["C", "IN"],
  ].map(([name, from], sequence) => {
    const query = {
      kind: "CREATE",
      statement: `CREATE ${name};`,
      sink: table(name!),
      sources: [table(from!)],
      properties: {},
    };
    return {
      key: `command/${sequence}/x`,
      value: JSON.stringify({
        sequence,
        applicationId: name,
        command: { kind: "createQuery", version: 1, query },
      }),
    };
  });
  const topic = {
    partitions: 1,
    isCompacted: false,
    isEmpty: false,
    isCopied: true,
    exact: ALWAYS,
    completeMs: Infinity,
    keepsOffsets: true,
  };
  const topics = [
    { ...topic, name: "_moldau-sql-x-commands", isCompacted: true },
    { ...topic, name: "A", exact: NEVER },
  ];
  const cluster = {
    topics: new Map(topics.map((each) => [each.name, each])),
    groups: new Map(["A", "B", "C"].map((id) => [id, { exact: ALWAYS, committedMs: 10, offsets: [] }])),
    records: [],
    async *read() {
      yield* records;
    },
  };
  const run = () => reviewWorkloads(cluster);
  const { workloads, rebuilds, appends } = await run();
  expect(workloads.map(({ isStopped }) => isStopped)).toEqual([true, true, false]);
  expect(rebuilds[0]!.script).toMatch(
    /DROP TABLE B DELETE TOPIC;\nDROP TABLE A .*\nSET .*earliest.*\nSET .*'ksql';\nCREATE A;\nUNSET .*\nSET .*'ksql';\nCREATE B;\nUNSET .*$/,
  );
  records.push(...appends.get("_moldau-sql-x-commands")!);
  expect(await run()).toMatchObject({ workloads, appends: new Map() });
  records.shift();
  expect(await run()).toMatchObject({ notes: [expect.stringContaining("lost the commands 0 to 0")], rebuilds: [] });
});
