import { SeededRandom } from "@moldau/base";
import * as original from "kafkajs";
import * as ours from "./index";

it("exports what kafkajs exports, with equal constants", () => {
  expect(Object.keys(ours).sort()).toEqual(
    Object.keys(original)
      .filter((name) => name !== "default")
      .sort(),
  );
  for (const [name, value] of Object.entries(ours)) {
    if (/Types$|^ConfigSource$|^logLevel$/.test(name)) expect(value).toEqual(Reflect.get(original, name));
  }
});

it.each(["producer", "consumer", "admin"] as const)("gives the %s the same methods and events", (kind) => {
  const [expected, actual] = [original, ours].map(({ Kafka }) =>
    new Kafka({ brokers: [], logLevel: 0 })[kind]({ groupId: "g" }),
  );
  expect(Object.keys(actual!).sort()).toEqual(Object.keys(expected!).sort());
  expect(actual!.events).toEqual(expected!.events);
});

it.each(["DefaultPartitioner", "LegacyPartitioner"] as const)("places keys as kafkajs's %s does", (name) => {
  const random = new SeededRandom(1);
  const partitionMetadata = Array.from({ length: 97 }, (_, partitionId) => ({
    partitionId,
    partitionErrorCode: 0,
    leader: 1,
    replicas: [1],
    isr: [1],
  }));
  const calls = Array.from({ length: 2000 }, () => {
    const bytes = Buffer.from(Array.from({ length: random.below(40) }, () => random.below(256)));
    return {
      topic: "t",
      partitionMetadata,
      message: { key: random.pick([bytes, bytes.toString("latin1")]), value: null },
    };
  });
  expect(calls.map(ours.Partitioners[name]())).toEqual(calls.map(original.Partitioners[name]()));
});

it.each([0, 1])("encodes the data of an assigner with version %i as kafkajs does", (version) => {
  const data = { version, topics: ["a", "b"], assignment: { b: [2, 0], a: [1] }, userData: Buffer.from("own") };
  for (const kind of ["MemberMetadata", "MemberAssignment"] as const) {
    const bytes = original.AssignerProtocol[kind].encode(data);
    expect(ours.AssignerProtocol[kind].encode(data)).toEqual(bytes);
    expect(ours.AssignerProtocol[kind].decode(bytes)).toEqual(original.AssignerProtocol[kind].decode(bytes));
  }
});

it("reports options without effect, accepts null, and rejects invalid numbers", () => {
  const warnings: string[] = [];
  const logCreator = () => (entry: ours.LogEntry) => void warnings.push(entry.log.message);
  const kafka = new ours.Kafka({ brokers: [], logCreator, enforceRequestTimeout: false });
  kafka.consumer({ groupId: "g", sessionTimeoutMs: 45_000, maxBytes: null } as never);
  expect(warnings).toEqual([
    expect.stringContaining("enforceRequestTimeout has no effect"),
    expect.stringContaining("did you mean sessionTimeout?"),
  ]);
  kafka.admin({ retry: { retries: NaN } });
  expect(warnings[2]).toContain("NaN is not a number, so the default applies");
  expect(() => kafka.producer({ retry: { retries: -1 } })).toThrow("retries must be a number");
});

it("warns once that the keys of kafkajs 1 move, unless a partitioner is chosen", () => {
  const { KAFKAJS_NO_PARTITIONER_WARNING: _, ...others } = process.env;
  const replaced = jest.replaceProperty(process, "env", others);
  jest.isolateModules(() => {
    const { Kafka, Partitioners } = jest.requireActual<typeof ours>("./index");
    const log = jest.fn<void, [ours.LogEntry]>();
    const kafka = new Kafka({ brokers: [], logCreator: () => log });
    kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    expect(log).not.toHaveBeenCalled();
    kafka.producer();
    kafka.producer();
    expect(log.mock.calls.map(([entry]) => entry.log.message)).toEqual([expect.stringContaining("LegacyPartitioner")]);
  });
  replaced.restore();
});
