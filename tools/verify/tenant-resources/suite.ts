// npm run verify -- tenant-resources: one team exhausts each resource in turn, beside a well-behaved one.
import assert from "node:assert/strict";
import { hasCode, KafkaError, kafkaErrorName, SeededRandom } from "@moldau/base";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { argumentsOf, check } from "../../support/suites";
import { PASSWORD, type SecuredCluster, startSecuredCluster } from "../tenant-administration/secured-cluster";
import { exhaustionFaults, neighbourFaults, p99, throttlingFaults } from "./judge";
import { forkQuietTeam } from "./quiet-process";
import { type Amount, AMOUNTS, createTopics, type Rate, RATES, type Team } from "./resources";

const { values: options } = argumentsOf(
  `One tenant exhausts each of its limits, in an order and with sizes from a seed. Another tenant must see no error.

  --seed N       default: 1
  --seconds N    how long the tenant keeps trying at each limit; default: 2
  --latency      also requires that the other tenant's p99 at most doubles; for an idle machine

Examples:
  npm run verify -- tenant-resources --seed 7
  npm run verify -- tenant-resources --latency --seconds 15`,
  { seed: { type: "string", default: "1" }, seconds: { type: "string", default: "2" }, latency: { type: "boolean" } },
);

const random = new SeededRandom(Number(options.seed));
const holdMs = 1000 * Number(options.seconds);
/** Like a client that retries a rejected request. */
const RETRY_MS = 20;
const CLIENTS = 4;
/** A limit must follow a change within seconds. */
const SOON = { timeoutMs: 30_000 };

let cluster: SecuredCluster;
let root: Admin;
let greedy: Team;
let quiet: Awaited<ReturnType<typeof forkQuietTeam>>;
let nextId = 0;
/** The other team's latencies while the present phase holds its limit. The suite's own checks are not part of that load. */
let besideMs: number[] = [];

beforeAll(async () => {
  cluster = await startSecuredCluster("--no-registry", "--no-rest", "--no-sql", "--no-connect");
  root = createAdmin(cluster.root);
  for (const name of ["greedy", "quiet"]) {
    await root.createTenant(name);
    await root.assignTenantUser(name, `User:${name}`, { admin: true });
    await root.alterUserScramCredentials([{ user: name, mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
    for (const gateway of cluster.bootstrap) {
      await eventually(async () => {
        await using admin = createAdmin({ ...cluster.clientOf(name), bootstrap: [gateway] });
        assert(await admin.ownTenant());
      });
    }
  }
  const client = cluster.clientOf("greedy");
  greedy = {
    admin: createAdmin(client),
    producer: createProducer({ ...client, compression: "none", lingerMs: 0 }),
    prefix: "greedy.",
  };
  await createTopics(greedy);
  quiet = await forkQuietTeam(cluster.clientOf("quiet"), "quiet.");
});
afterAll(async () => {
  quiet.kill();
  await Promise.all([root.close(), greedy.admin.close(), greedy.producer.close()]);
  await cluster.stop();
});

const usedOf = async (name: Amount["name"] | "connections") =>
  (await greedy.admin.describeTenant("greedy"))?.usage?.[name];
const findingsOf = async (admin: Admin) => (await admin.describePipeline())!.findings;

/** Repeats a step in several clients at once, for as long as a tenant holds a limit. */
async function hold(step: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + holdMs;
  const repeat = async () => {
    while (performance.now() < endMs) await step();
  };
  await measured(() => Promise.all(Array.from({ length: CLIENTS }, repeat)));
}

async function measured<Result>(load: () => Promise<Result>): Promise<Result> {
  await quiet.call("takeLatenciesMs");
  const result = await load();
  besideMs.push(...(await quiet.call("takeLatenciesMs")));
  return result;
}

async function exhaust(amount: Amount): Promise<void> {
  const { name, unit, option } = amount;
  // With a limit, the nodes report every second, so the use then includes the earlier phases.
  await root.alterTenant("greedy", { [name]: Number.MAX_SAFE_INTEGER });
  await quietPeriod(2_500);
  await until(`the use of ${name} is known`, async () => (await usedOf(name)) !== undefined);
  const before = (await usedOf(name))!;
  const limit = before + unit * (5 + random.below(20));
  await root.alterTenant("greedy", { [name]: limit });
  await quietPeriod(500);
  const [taken, errors] = [[] as number[], [] as (Error & { code: number })[]];
  async function attempt(): Promise<void> {
    const id = nextId++;
    await amount.take(greedy, id).then(
      () => taken.push(id),
      (error: (typeof errors)[number]) => errors.push(error),
    );
    await quietPeriod(RETRY_MS);
  }
  const paused = () => cluster.metric("moldau_tenant_throttled_requests_total", "greedy");
  const pausedBefore = await paused();
  while (errors.length === 0 && taken.length < 1000) await attempt();
  await hold(attempt);
  assert((await paused()) > pausedBefore, "no rejection has paused its connection");
  const texts = [...errors, ...(await findingsOf(greedy.admin))].map(({ message }) => message);
  const seen = {
    limit,
    tolerance: amount.tolerance * unit,
    used: before + taken.length * unit,
    errors: errors.map(({ code }) => kafkaErrorName(code)),
  };
  assert.deepEqual(exhaustionFaults({ ...seen, isNamed: texts.some((text) => text.includes(option)) }), []);
  await eventually(async () => assert((await usedOf(name))! >= limit), SOON);
  assert.deepEqual(
    (await findingsOf(root)).filter(({ level }) => level === "degraded"),
    [],
  );
  assert.deepEqual(
    (await quiet.call("findings")).filter(({ id }) => id === "tenant-limit-reached"),
    [],
  );

  const { records } = await greedy.admin.readRecords({ topic: "kept", partition: 0, offset: 0 }, { bytesMax: 1 });
  assert.equal([...records].length, 1);
  if (amount.release) {
    await amount.release(greedy, taken[0]!);
    await eventually(() => amount.take(greedy, nextId++), SOON);
  }
}

async function flood({ name, perSecond, burstSeconds, use }: Rate): Promise<void> {
  await root.alterTenant("greedy", { [name]: perSecond });
  await quietPeriod(500);
  const startedMs = performance.now();
  let accepted = 0;
  const throttled = (error: unknown) =>
    hasCode(error, KafkaError.THROTTLING_QUOTA_EXCEEDED) ? 0 : Promise.reject(error as Error);
  await hold(() =>
    use(greedy, nextId++)
      .catch(throttled)
      .then((used) => (accepted += used)),
  );
  assert.deepEqual(
    throttlingFaults({ perSecond, burstSeconds, accepted, seconds: (performance.now() - startedMs) / 1000 }),
    [],
  );
}

async function floodRequests(): Promise<void> {
  const throttled = () => cluster.metric("moldau_tenant_throttled_requests_total", "greedy");
  const before = await throttled();
  await root.alterTenant("greedy", { requestPercentage: 1 });
  await eventually(async () => {
    await hold(() => greedy.admin.listTopics());
    assert((await throttled()) > before, "no request was throttled");
  }, SOON);
}

async function floodConnections(): Promise<void> {
  const limit = (await cluster.metric("moldau_tenant_connections", "greedy")) + 3 + random.below(4);
  await root.alterTenant("greedy", { connections: limit });
  await quietPeriod(2_500);
  const admins = Array.from({ length: 10 }, () => createAdmin({ ...cluster.clientOf("greedy"), timeoutMs: holdMs }));
  const results = await measured(() => Promise.allSettled(admins.map((admin) => admin.ownTenant())));
  const open = await cluster.metric("moldau_tenant_connections", "greedy");
  await Promise.all(admins.map((admin) => admin.close()));
  assert(
    open <= limit && results.some(({ status }) => status === "rejected"),
    `${open} connections of at most ${limit}`,
  );
}

const phases = [
  ...AMOUNTS.map((amount) => ({ name: amount.name, run: () => exhaust(amount) })),
  ...RATES.map((rate) => ({ name: rate.name, run: () => flood(rate) })),
  { name: "requestPercentage", run: floodRequests },
  { name: "connections", run: floodConnections },
].map((phase) => ({ ...phase, position: random.below(1_000_000) }));

describe(`--seed ${options.seed}`, () => {
  for (const { name, run } of phases.sort((a, b) => a.position - b.position)) {
    check(name, async () => {
      besideMs = [];
      await quiet.call("takeLatenciesMs");
      await quietPeriod(options.latency ? holdMs : 500);
      const alone = p99(await quiet.call("takeLatenciesMs"));
      await run().finally(() => root.alterTenant("greedy", { [name]: null }));
      const beside = p99(besideMs);
      const latencies = `the other team's p99 is ${beside.toFixed(1)} ms, and ${alone.toFixed(1)} ms alone`;
      assert.deepEqual(await quiet.call("errors"), []);
      assert(!options.latency || beside <= 2 * alone, latencies);
      return latencies;
    });
  }

  check("the other team has all its records", async () => {
    const seen = await quiet.call("stop");
    assert.deepEqual(neighbourFaults(seen), []);
    return `${seen.sent.length} records`;
  });
});
