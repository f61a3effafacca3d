import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import type {
  MirroredPartitionStatus,
  MirroredTopicStatus,
  MirrorNote,
  MirrorPreview,
  MirrorRequest,
  MirrorStatus,
} from "@moldau/extensions";
import { createProgram } from "../program";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { FakeClientError } from "../testing/fake-errors";
import { fakeTerminal, type FakeTerminalOptions } from "../testing/fake-terminal";

const orders = (change?: Partial<MirroredTopicStatus>): MirroredTopicStatus => ({
  name: "orders",
  sourceTopicId: "t",
  state: "copying",
  partitionCount: 1,
  lagRecords: 0,
  lagSeconds: 0,
  partitions: [],
  ...change,
});
const partition = (change?: Partial<MirroredPartitionStatus>): MirroredPartitionStatus => ({
  partition: 0,
  endOffset: 30,
  sourceEndOffset: 40,
  lagSeconds: 5,
  ...change,
});
const old = (change?: Partial<MirrorStatus>): MirrorStatus => ({
  name: "old",
  bootstrap: ["kafka:9092"],
  sourceClusterId: "src",
  options: {
    topics: ["*"],
    excludedTopics: [],
    groups: ["*"],
    excludedGroups: [],
    copiesAcls: true,
    schemaTopic: "_schemas",
    bytesPerSecondMax: null,
  },
  phase: "mirroring",
  isPaused: false,
  isFailback: false,
  createdMs: 1_700_000_000_000,
  lagRecords: 0,
  lagSeconds: 0,
  bytesPerSecond: 0,
  topics: [orders()],
  groups: [],
  notes: [],
  ...change,
});
const note = (level: MirrorNote["level"], kind: MirrorNote["kind"], message: string) => ({
  level,
  kind,
  subject: "",
  message,
});
const behind = (lagRecords: number) => {
  const lag = { lagRecords, lagSeconds: 90 };
  return old({ ...lag, bytesPerSecond: 2_000_000, topics: [orders(lag)] });
};
const stopped = old({
  topics: [
    orders({ partitions: [partition({ stop: { kind: "diverged", message: "The source has truncated it." } })] }),
  ],
});
const promoting = (state: "checking" | "draining" | "declined", { id = "p2", reasons = [] as string[] } = {}) =>
  old({ phase: state === "draining" ? "draining" : "forwarding", promotion: { id, state, reasons } });
const promoted = (state: MirroredTopicStatus["state"] = "owned") =>
  old({
    phase: "promoted",
    promotion: { id: "p2", state: "done", reasons: [], pauseMs: 120 },
    topics: [orders({ state })],
  });
const previewWith = (...notes: MirrorNote[]): MirrorPreview => ({
  sourceClusterId: "src",
  topics: [{ name: "orders", partitions: 2, records: 1_500, bytes: 3_000_000 }],
  groups: ["billing"],
  acls: 4,
  notes,
});

/** Each request gets the next state, and the last state stays. */
async function moldau(
  line: string,
  states: (MirrorStatus | Error)[] = [old()],
  { preview = previewWith(), stopsAfter = Infinity, ...options }: Scene = {},
) {
  const cluster = new FakeCluster();
  cluster.addTopic("orders", 1);
  for (let i = 0; i < 30; i++) cluster.append({ topic: "orders", value: "tea" });
  const terminal = fakeTerminal(cluster, options);
  const requests: MirrorRequest[] = [];
  cluster.onMirror = (request) => {
    const state = states[Math.min(requests.length, states.length - 1)];
    if (requests.push(request) >= stopsAfter) terminal.interrupt();
    if (state instanceof Error) throw state;
    return { mirrors: state ? [state] : [], preview };
  };
  const status = await run(line.split(" "), terminal);
  const changes = requests.filter(({ action }) => action !== "describe" && action !== "preview");
  return { status, out: terminal.out().toString(), err: terminal.err(), changes };
}
type Scene = FakeTerminalOptions & { preview?: MirrorPreview; stopsAfter?: number };

describe("create", () => {
  const create = "mirror create old --source kafka:9092";

  it("prints what is copied, and sends only the options that were given", async () => {
    const { status, out, changes } = await moldau(`${create} --topic a* --topic b --no-acls --no-groups --rate 50MB`);
    expect(status).toBe(0);
    const options = { topics: ["a*", "b"], groups: [], copiesAcls: false, bytesPerSecondMax: 50_000_000 };
    const source = { bootstrap: ["kafka:9092"] };
    expect(changes).toEqual([{ action: "create", name: "old", source, options, isFailback: false }]);
    expect(out).toMatchInlineSnapshot(`
      "Source: kafka:9092 (cluster src)
      Topics: 1 (2 partitions, 1,500 records, 2.9 MB)
      Groups: 1 (billing)
      ACLs:   4

      TOPIC   PARTITIONS  RECORDS  SIZE
      orders           2     1500  2.9 MB

      created mirror old
      Next: to move applications here, run moldau mirror cutover old; a standby needs nothing more
      "
    `);
  });

  it("changes nothing in a dry run", async () => {
    const { status, out, changes } = await moldau(`${create} --dry-run --output json`);
    expect([status, changes, JSON.parse(out)]).toEqual([0, [], { mirror: null, preview: previewWith() }]);
  });

  it("lists all problems first, and creates nothing", async () => {
    const preview = previewWith(
      note("info", "acl", "A."),
      note("problem", "topic", "B."),
      note("problem", "topic", "C."),
    );
    const { status, out, err, changes } = await moldau(create, [], { preview });
    expect([status, changes]).toEqual([1, []]);
    expect(out).toContain("problem: B.\nproblem: C.\ninfo: A.");
    expect(err).toContain("2 problems to solve");
  });

  it("sends the source's credentials, and never prints them", async () => {
    const folder = mkdtempSync(join(tmpdir(), "moldau-mirror-"));
    try {
      const file = join(folder, "source.properties");
      const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="m" password="s3cret";';
      const settings = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", `sasl.jaas.config=${jaas}`];
      writeFileSync(file, ["bootstrap.servers=kafka:9093", ...settings].join("\n"));
      const { out, err, changes } = await moldau(`mirror create old --source-config ${file} --output json`);
      expect(changes).toMatchObject([
        { source: { bootstrap: ["kafka:9093"], properties: { "sasl.jaas.config": jaas } } },
      ]);
      expect(out + err).not.toContain("s3cret");
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

it.each([
  ["mirror create old", "pass --source"],
  ["mirror create old --source a:b", "--source"],
  ["mirror create old --source a:1 --rate 0", "--rate 0 is not a size above 0"],
  ["mirror create old --source a:1 --no-groups --group g", "cannot be used with"],
  ["mirror create old --source a:1 --source-config absent.properties", "there is no such file"],
  ["mirror update old", "no option says what to change"],
  ["mirror status --watch --wait", "cannot be used with"],
  ["mirror promote old --yes --quiet-period soon", "--quiet-period"],
  ["mirror promote old", "confirm with --yes"],
  ["mirror failover old", "confirm with --yes"],
  ["mirror resync old orders", "confirm with --yes"],
  ["mirror delete old --delete-topics", "confirm with --yes"],
])("%s is a usage error", async (line, message) => {
  const { status, err, changes } = await moldau(line);
  expect([status, changes]).toEqual([2, []]);
  expect(err).toContain(message);
});

it.each([
  ["pause old", { action: "pause" }],
  ["resume old", { action: "resume" }],
  ["cutover old", { action: "cutover" }],
  ["cutover old --cancel", { action: "cancel-cutover" }],
  ["resync old orders --yes", { action: "resync", topic: "orders" }],
  ["update old --rate unlimited --acls", { action: "update", options: { bytesPerSecondMax: null, copiesAcls: true } }],
  [
    "update old --exclude-topic= --no-schemas",
    { action: "update", options: { excludedTopics: [], schemaTopic: null } },
  ],
])("mirror %s sends its request, and prints the mirror as JSON", async (line, request) => {
  const { status, out, changes } = await moldau(`mirror ${line} --output json`);
  expect([status, changes, JSON.parse(out)]).toEqual([0, [{ name: "old", ...request }], old()]);
});

describe("status", () => {
  it("estimates the progress of a first copy from two samples", async () => {
    const groups = [{ groupId: "billing", state: "following" as const }];
    expect((await moldau("mirror status", [behind(100), { ...behind(90), groups }])).out).toMatchInlineSnapshot(`
      "Mirror:   old
      Source:   kafka:9092 (cluster src)
      Phase:    mirroring (the topics reject local writes)
      Copies:   topics *; groups *; ACLs; schemas in _schemas
      Lag:      90 s, 90 records
      Rate:     1.9 MB/s
      Progress: 25 % copied, about 18 s left

      TOPIC   STATE    PARTITIONS  LAG   LAG RECORDS  COPIED
      orders  copying           1  90 s           90  25 %

      Groups at the source: billing

      Next: moldau mirror status old --wait waits until the mirror has caught up
      "
    `);
    const { out } = await moldau("mirror status old --output json", [behind(100), behind(90)]);
    expect(JSON.parse(out)).toMatchObject([{ name: "old", lagSeconds: 90, copiedShare: 0.25, secondsLeft: 18 }]);
  });

  it("shows a stopped partition with its cause and the remedies", async () => {
    expect((await moldau("mirror status old --partitions", [stopped])).out).toMatchInlineSnapshot(`
      "Mirror: old
      Source: kafka:9092 (cluster src)
      Phase:  mirroring (the topics reject local writes)
      Copies: topics *; groups *; ACLs; schemas in _schemas
      Lag:    0 s, 0 records
      Rate:   0 B/s

      TOPIC   PARTITION  STATE    COPIED TO  SOURCE END  LAG
      orders          0  stopped         30          40  5 s

      stopped: orders-0 (diverged): The source has truncated it.

      Next: retry the stopped partitions with moldau mirror resume old, copy their topic again with moldau mirror resync old TOPIC, or keep it as it is with moldau mirror failover old --topic TOPIC
      "
    `);
    expect((await moldau("mirror list", [stopped])).out).toMatchInlineSnapshot(`
      "MIRROR  SOURCE      PHASE      TOPICS  LAG  LAG RECORDS  STOPPED
      old     kafka:9092  mirroring       1  0 s            0        1
      "
    `);
  });

  it("escapes control characters in the source's texts", async () => {
    const mirror = old({ groups: [{ groupId: "\x1b[2J", state: "moved" }], notes: [note("info", "group", "\x1b[2J")] });
    const failure = new FakeClientError(KafkaError.POLICY_VIOLATION, "\x1b[2J");
    const texts = [(await moldau("mirror status", [mirror])).out, (await moldau("mirror status", [failure])).err];
    for (const text of texts) expect([text.includes("[2J"), text.includes("\x1b")]).toEqual([true, false]);
  });

  it("reports a missing mirror", async () => {
    expect(await moldau("mirror status", [])).toMatchObject({
      status: 0,
      out: expect.stringContaining("has no mirrors"),
    });
    expect(await moldau("mirror status x", [])).toMatchObject({
      status: 1,
      err: expect.stringContaining("mirror x does"),
    });
  });

  it("--wait continues while topics are missing, the lag is unknown, or records or offsets are missing", async () => {
    const states = [
      old({ topics: [] }),
      old({ lagRecords: null, lagSeconds: null }),
      behind(9),
      old({ lagRecords: 7 }),
      old({ notes: [{ ...note("warning", "group", "Former members remain."), isPending: true }] }),
    ];
    const { status, out } = await moldau("mirror status old --wait --output json", [...states, old({ createdMs: 1 })]);
    expect([status, JSON.parse(out)]).toMatchObject([0, [{ createdMs: 1 }]]);
  });

  it("--wait ends if the source has no topics, and says what it waits for if a pattern matches none", async () => {
    const empty = old({ topics: [], notes: [{ ...note("info", "topic", "It has no topic."), isEmpty: true }] });
    expect((await moldau("mirror status --wait", [empty])).status).toBe(0);
    const selective = { ...empty, options: { ...empty.options, topics: ["later"] } };
    expect(await moldau("mirror status --wait", [selective], { stopsAfter: 10 })).toMatchObject({
      status: 130,
      err: expect.stringContaining("It has no topic."),
    });
  });

  it("--wait ends under steady traffic", async () => {
    expect((await moldau("mirror status --wait", [old({ lagRecords: 7, lagSeconds: 0.1 })])).status).toBe(0);
  });

  it.each([
    [stopped, "1 stopped partition"],
    [old({ isPaused: true }), "it is paused"],
    [old({ notes: [note("problem", "permission", "Grant Read.")] }), "Grant Read."],
  ])("--wait fails if the mirror needs an administrator (%#)", async (mirror, cause) => {
    expect(await moldau("mirror status --wait", [mirror])).toMatchObject({
      status: 1,
      err: expect.stringContaining(cause),
    });
  });

  it("--wait names an unreachable source while it waits", async () => {
    const silent = old({
      lagRecords: null,
      lagSeconds: null,
      notes: [note("problem", "source", "It does not respond.")],
    });
    const { status, err } = await moldau("mirror status --wait", [silent], { stopsAfter: 8 });
    expect([status, err]).toEqual([130, expect.stringContaining("retrying: It does not respond.")]);
  });

  it("--watch prints one object per line", async () => {
    const { out } = await moldau("mirror status --watch --output json", [behind(9), old()], { stopsAfter: 2 });
    const lines = out.trimEnd().split("\n");
    expect(lines.map((line) => (JSON.parse(line) as MirrorStatus).lagRecords)).toEqual([9, 0]);
  });
});

describe("promote", () => {
  it("follows the promotion until the topics are owned", async () => {
    const states = [
      old(),
      promoting("checking"),
      promoting("draining"),
      promoted("sealing"),
      promoted("sealing"),
      promoted(),
    ];
    const { status, out, changes } = await moldau("mirror promote old --yes --quiet-period 1m --force", states);
    expect([status, changes]).toEqual([0, [{ action: "promote", name: "old", quietMs: 60_000, isForced: true }]]);
    expect(out).toContain("this cluster owns 1 topic, and writes were held for 120 ms");
  });

  it("prints the reasons of a declined promotion", async () => {
    const states = [old(), promoting("checking"), promoting("declined", { reasons: ["Producer 7 writes to orders."] })];
    const { status, out, err } = await moldau("mirror promote old --yes", states);
    expect([status, out]).toEqual([1, "Producer 7 writes to orders.\n"]);
    expect(err).toContain("is still forwarding");
  });

  it("ignores a gateway that still reports the previous promotion", async () => {
    const earlier = promoting("declined", { id: "p1" });
    expect((await moldau("mirror promote old -y", [earlier, promoting("checking"), earlier, promoted()])).status).toBe(
      0,
    );
  });

  it("can be interrupted and repeated", async () => {
    const first = await moldau("mirror promote old --yes", [old(), promoting("checking")], { stopsAfter: 3 });
    expect([first.status, first.err]).toEqual([130, expect.stringContaining("continues in the cluster")]);
    expect(await moldau("mirror promote old", [promoted()])).toMatchObject({ status: 0, changes: [] });
  });

  it("fails if a leader does not finish", async () => {
    const { status, err } = await moldau("mirror promote old --timeout 1", [promoted("sealing")]);
    expect([status, err]).toEqual([1, expect.stringContaining("the leaders of orders have not finished")]);
  });
});

describe("failover", () => {
  it("reports what may be missing", async () => {
    const ends = { endOffset: 30, sourceEndOffset: 40, stableOffset: 28 };
    const handover = { ...ends, lastEpoch: 0, abortedProducerIds: [7], lagSeconds: 5 };
    const ended = old({
      phase: "failed-over",
      topics: [orders({ state: "owned", partitions: [partition({ handover })] })],
    });
    const { status, out, changes } = await moldau("mirror failover old --yes", [behind(10), ended]);
    expect([status, changes]).toEqual([0, [{ action: "failover", name: "old" }]]);
    expect(out).toMatchInlineSnapshot(`
      "this cluster has taken over 1 topic of mirror old

      TOPIC   PARTITION  COPIED TO  KNOWN MISSING  LAG  ABORTED TRANSACTIONS
      orders          0         30             10  5 s  from offset 28, of producer 7

      Known to be missing: 10 records. Whatever the source accepted after the last fetch is missing too.
      Open transactions were aborted in 1 partition. They may have been committed in others.

      Next: move the remaining applications here; when none uses the source and you need no failback, run moldau mirror delete old
      "
    `);
  });

  it.each([
    ["keep", 30, false],
    ["keep", 40, true],
    ["stop", 30, true],
  ] as const)(
    "reports a deleted topic as a loss unless it was kept whole (%s, %i)",
    async (deletedTopics, sourceEndOffset, isLoss) => {
      const ends = { endOffset: 30, sourceEndOffset, stableOffset: 30 };
      const stop = { kind: "deleted", message: "" } as const;
      const handover = { ...ends, stop, lastEpoch: 0, abortedProducerIds: [], lagSeconds: 0 };
      const ended = old({
        phase: "failed-over",
        options: { ...old().options, deletedTopics },
        topics: [orders({ state: "owned", partitions: [partition({ handover })] })],
      });
      const { out } = await moldau("mirror failover old --yes", [behind(0), ended]);
      expect(out.includes("their copies were kept: orders.")).toBe(!isLoss);
      expect(out.includes("all later records are missing")).toBe(isLoss);
    },
  );

  it("rejects a topic that the mirror does not have", async () => {
    const { status, err, changes } = await moldau("mirror failover old --yes --topic order");
    expect([status, changes, err]).toEqual([1, [], expect.stringContaining("has no topic order;")]);
  });
});

it("delete removes mirrored topics only with --delete-topics", async () => {
  expect(await moldau("mirror delete old --yes")).toMatchObject({ status: 1, changes: [] });
  expect(await moldau("mirror delete old --yes --delete-topics")).toMatchObject({
    out: "deleted mirror old and 1 topic\n",
    changes: [{ action: "delete", deletesTopics: true }],
  });
  expect(await moldau("mirror delete old --yes", [promoted()])).toMatchObject({
    out: "deleted mirror old\n",
    changes: [{ action: "delete", deletesTopics: false }],
  });
});

it("completes the names of mirrors", async () => {
  expect((await moldau("__complete -- mirror promote o")).out).toBe("old\tmirroring\n");
});

it("the help of each command has examples", async () => {
  const { program } = createProgram(fakeTerminal(new FakeCluster()));
  const names = program.commands.find((each) => each.name() === "mirror")!.commands.map((each) => each.name());
  expect(names).toHaveLength(14);
  for (const name of names) expect((await moldau(`mirror ${name} --help`)).out).toMatch(`  moldau mirror ${name}`);
});
