import { StreamsBuilder } from "../dsl/streams-builder";
import { JoinWindows, TimeWindows } from "../operators/windows";
import { Harness, strings } from "../testing/harness";

const turn = () => new Promise(setImmediate);
const show = (a: string | null, b: string | null) => `${a}+${b}`;

function harnessOf(build: (builder: StreamsBuilder) => void, options?: ConstructorParameters<typeof Harness>[1]) {
  const builder = new StreamsBuilder();
  build(builder);
  return new Harness(builder, options);
}

it("waits for an input whose lag is unknown, and then takes records in timestamp order", () => {
  const harness = harnessOf((builder) => builder.stream(["a", "b"], strings).to("out"), { idleMsMax: 5 });
  harness.pipe("a", "k", "a", 2);
  expect(harness.output()).toEqual([]);
  harness.pipe("b", "k", "b", 1);
  harness.task.advance("b", { position: 4, lag: 0 });
  expect([harness.task.process(9, 100), harness.task.nextDeadlineMs(), harness.task.process(9, 105)]).toEqual([
    0, 105, 1,
  ]);
  expect(harness.output()).toEqual(["k=b@1", "k=a@2"]);
  expect(harness.task.positions()).toEqual([
    { topic: "a", offset: 1, metadata: "AgAAAAAAAAAC" },
    { topic: "b", offset: 4, metadata: "AgAAAAAAAAAB" },
  ]);
});

describe("asynchronous steps", () => {
  it("bound their calls, run those of a key in turn, and see a table as of their record", async () => {
    const calls = new Map<string, () => void>();
    const harness = harnessOf((builder) =>
      builder
        .stream("a", strings)
        .mapValuesAsync((value) => new Promise<string>((resolve) => calls.set(value, () => resolve(value))), {
          concurrency: 2,
        })
        .leftJoin(builder.table("b", { name: "b", ...strings }), show)
        .to("out", strings),
    );
    harness.add("a", "x", "1", 1);
    harness.add("b", "x", "new", 2);
    for (const [key, ms] of [
      ["x", 3],
      ["y", 4],
      ["z", 5],
      ["w", 6],
    ] as const)
      harness.add("a", key, `${ms}`, ms);
    expect(harness.task.process(Infinity, 0)).toBe(5);
    expect([...calls.keys()]).toEqual(["1", "4"]);
    for (const value of ["4", "5", "1", "3"]) {
      expect(harness.task.drain(0)).toBe(false);
      calls.get(value)!();
      await turn();
    }
    expect(harness.task.drain(0)).toBe(true);
    expect(harness.output()).toEqual(["x=1+null@1", "x=3+new@3", "y=4+null@4", "z=5+null@5"]);
    expect(harness.task.positions()[0]).toMatchObject({ topic: "a", offset: 4 });
  });

  it("queue few slow calls behind one key, so that a commit ends before its transaction times out", async () => {
    const calls: (() => void)[] = [];
    const harness = harnessOf((builder) =>
      builder.stream("a").foreachAsync(() => new Promise<void>((resolve) => calls.push(resolve)), { concurrency: 32 }),
    );
    for (let i = 0; i < 99; i++) harness.add("a", "k", "v", i);
    expect(harness.task.process(Infinity, 0)).toBe(3);
    const takenAfterCallEndsAt = async (nowMs: number) => {
      calls.shift()!();
      await turn();
      return harness.task.process(Infinity, nowMs);
    };
    expect(await takenAfterCallEndsAt(2000)).toBe(1);
    expect(await takenAfterCallEndsAt(2010)).toBe(31);
  });

  it("abort a call that times out, and report its record", () => {
    let signal!: AbortSignal;
    const harness = harnessOf((builder) =>
      builder.stream("a").foreachAsync((_key, _value, call) => new Promise(() => (signal = call.signal)), {
        name: "post",
        timeoutMs: 50,
      }),
    );
    harness.pipe("a", "k", "v", 1);
    expect(harness.task.nextDeadlineMs()).toBe(50);
    expect(() => harness.task.drain(50)).toThrow(/Step post .* offset 0: the call did not finish/);
    expect(signal.aborted).toBe(true);
  });

  it("are required for a promise, even if records may be skipped", () => {
    const harness = harnessOf((builder) => builder.stream("a").mapValues(async (value) => value), {
      onFailure: () => "continue",
    });
    expect(() => harness.pipe("a", "k", "v", 1)).toThrow("Use a step such as mapValuesAsync");
  });
});

it("never skips a record because its store has failed", () => {
  const harness = harnessOf((builder) => builder.table("a", { name: "s" }), { onFailure: () => "continue" });
  harness.stores.get("s")!.get = () => {
    throw new Error("damaged");
  };
  expect(() => harness.pipe("a", "k", "v", 1)).toThrow("Store s failed: damaged");
});

it("emits the unmatched records of an outer join after a restart", () => {
  const options = { name: "j", window: JoinWindows.of({ timeDifferenceMs: 5, graceMs: 0 }) };
  const harness = harnessOf((builder) =>
    builder.stream("a", strings).outerJoin(builder.stream("b", strings), show, options).to("out", strings),
  );
  harness.pipe("a", "x", "1", 1);
  harness.pipe("a", "y", "2", 2);
  harness.pipe("b", "y", "3", 3);
  harness.restart();
  harness.pipe("b", "z", "4", 20);
  expect(harness.output()).toEqual(["y=2+3@3", "x=1+null@1"]);
});

it("joins a delayed stream with the version of a table at its time", () => {
  const harness = harnessOf((builder) => {
    const table = builder.table("b", { name: "b", historyRetentionMs: 100, ...strings });
    builder.stream("a", strings).join(table, show, { name: "j", graceMs: 10 }).to("out", strings);
  });
  harness.pipe("a", "x", "s", 5);
  harness.pipe("b", "x", "later", 6);
  harness.pipe("b", "x", "valid", 4);
  harness.restart();
  harness.pipe("a", "y", "t", 15);
  expect(harness.output()).toEqual(["x=s+valid@5"]);
});

it("deletes expired windows and versions, also during restoration", () => {
  const harness = harnessOf((builder) => {
    const stream = builder.stream("a", strings);
    stream
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: 10_000, graceMs: 0 }))
      .count({ name: "windows" });
    stream.toTable({ name: "versions", historyRetentionMs: 30_000 });
  });
  const largest = () => Math.max(...[...harness.stores.values()].map((store) => store.approximateCount()));
  for (let i = 0; i < 200; i++) harness.pipe("a", "k", `${i}`, i * 10_000);
  expect(largest()).toBeLessThan(12);
  harness.restart();
  expect(largest()).toBeLessThan(12);
  const versions = harness.task.view("versions");
  expect(versions?.kind === "versioned" && versions.get("k", 1_965_000)).toEqual({
    value: "196",
    timestampMs: 1_960_000,
    validToMs: 1_970_000,
  });
});

it("requires the merged inputs of a store to be co-partitioned", () => {
  const builder = new StreamsBuilder();
  builder.stream(["a", "b"]).groupByKey().count({ name: "counts" });
  builder.stream("c").merge(builder.stream("d")).toTable({ name: "latest" });
  builder.stream(["e", "f"]).to("out");
  expect(
    builder
      .build()
      .plan("app")
      .copartitionGroups.map((topics) => topics.toSorted().join()),
  ).toEqual(["a,b", "c,d"]);
});
