// Groups whose members are different clients, and records with equal keys from all of them.
import { until } from "@moldau/e2e-support";
import { clients } from "../clients.mjs";
import { assert, readLines, readRecords, runTask, Skip } from "../harness.mjs";
import { checkMembers, Members, now, startWriter, titles } from "./rolling-groups.mjs";

const partitionCount = 12;
const keyCount = 200;

export function mixedGroupCases(context) {
  if (!context.client.invitesOthers) return [];
  return [
    ...context.client.mixes.map((protocol) => [
      `mixed group: ${titles[protocol]}`,
      () => mixWithEachLeader(context, protocol),
    ]),
    ["mixed keys: the same partitions with all clients", () => compareKeys(context)],
  ];
}

/** The clients that are here, the context's own one first. */
function guests({ client }, protocol) {
  const others = clients.filter((each) => each !== client && each.ready && each.mixes?.includes(protocol));
  if (others.length === 0) throw new Skip("no other client is installed");
  return [client, ...others];
}

const shortName = ({ name }) => name.replace(/ .*/, "");

/** The first member of a classic group leads it, so each client comes first once. In KIP-848 groups the cluster leads. */
async function mixWithEachLeader(context, protocol) {
  const all = guests(context, protocol);
  const isShort = protocol === "consumer" || context.options.quick || context.options.brief;
  const found = [];
  for (const first of isShort ? all.slice(0, 1) : all) {
    const others = all.filter((each) => each !== first);
    found.push(`${shortName(first)} first: ${await mix(context, protocol, [first, ...others])}`);
  }
  return `${all.map(shortName).join(", ")}\n      ${found.join("\n      ")}`;
}

async function mix(context, protocol, [first, ...others]) {
  const name = `${context.prefix}-mixed-${protocol}-${shortName(first)}`;
  const topic = await context.create(name, partitionCount);
  const byName = new Map([first, ...others].map((client) => [shortName(client), client]));
  const runOf = (member) => (task, onEvent) =>
    runTask(byName.get(member), { bootstrap: context.cluster.bootstrap, ...task }, onEvent);
  const members = new Members(context, { topic, group: name, protocol, runOf });
  const writer = startWriter(context, topic, members);
  try {
    members.start(shortName(first), 0);
    await members.untilShared();
    const steps = [];
    const change = async (what, act) => {
      const fromMs = now();
      await act();
      await members.untilShared();
      await new Promise((resolve) => setTimeout(resolve, 1500));
      steps.push({ what, fromMs, toMs: now() });
    };
    for (const other of others)
      await change(`${shortName(other)} joins`, async () => members.start(shortName(other), 0));
    await change(`${shortName(first)} leaves`, () => members.stop(shortName(first)));
    const acked = await writer.finish();
    for (const other of others) await members.stop(shortName(other));
    return checkMembers(members.logs(), { protocol, steps, acked, mayReread: false });
  } finally {
    writer.crash();
    members.crashAll();
  }
}

/** Producers of all clients write the same keys. */
async function compareKeys(context) {
  const all = guests(context, "range");
  const topic = await context.create(`${context.prefix}-mixed-keys`, partitionCount);
  for (const client of all) {
    const out = context.out(`${topic}-${shortName(client)}`);
    const task = runTask(client, {
      ...{ op: "produceStream", bootstrap: context.cluster.bootstrap, topic, out, prefix: "key", pauseMs: 1 },
    });
    let ended;
    task.finished.then(
      () => (ended = "ended"),
      (error) => (ended = error.message),
    );
    const acked = () => {
      try {
        return readLines(out).length;
      } catch {
        return 0;
      }
    };
    await until(
      () => `${client.name} writes ${keyCount} records`,
      () => ended !== undefined || acked() > keyCount,
      { timeoutMs: 120_000 },
    );
    task.stop();
    await task.finished;
  }
  const read = context.out(`${topic}-read`);
  await context.run({ op: "consume", topic, out: read, idleMs: 3000 }).finished;
  const places = new Map();
  for (const { k, p } of readRecords(read)) {
    const key = Buffer.from(k, "base64").toString();
    places.set(key, [...(places.get(key) ?? []), p]);
  }
  const shared = [...places].filter(([, partitions]) => partitions.length === all.length);
  const spread = shared.filter(([, partitions]) => new Set(partitions).size > 1);
  assert(shared.length >= keyCount * 0.9, `only ${shared.length} keys were written by all clients`);
  assert(spread.length === 0, `${spread.length} keys in several partitions, e.g. ${spread[0]?.join(" in ")}`);
  return `${shared.length} keys of ${all.map(shortName).join(", ")}`;
}
