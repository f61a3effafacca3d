// What clients with default timeouts and retries notice when the gateways of their pool change.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { Application, type Library } from "./application";
import { bootstrapOf, metricOf, type Node, type Site } from "./site";

const PARTITIONS = 3;
const PRODUCERS = 32;
/** Each is a group of its own, so that no other member can hide one that is stuck. */
const CONSUMERS = 8;
/** These give up after a few retries within a second or so, and return the error to the application, which continues. */
const IMPATIENT: readonly Library[] = ["sarama", "kafka-go"];
const PRODUCE_REQUESTS = 'kafka_network_requestmetrics_requests_total{request="Produce"';

interface Scene {
  readonly application: Application;
  readonly gateways: readonly Node[];
  readonly addGateways: (count: number) => Promise<unknown>;
}

/** Kills one of two gateways. Every producer must reach every partition again, and every consumer must get every record. */
export function checkKill(site: Site, library: Library): Promise<string> {
  return withClients(site, { library, name: `kill-${library}` }, async ({ application, gateways }) => {
    for (const each of gateways) assert((await metricOf(each, PRODUCE_REQUESTS)) > 0, "a gateway has no producers");
    await gateways[0]!.program.stop("SIGKILL");
    const killedMs = performance.now();
    await application.recovers(PARTITIONS + 1);
    const seconds = (performance.now() - killedMs) / 1_000;
    // A producer that skips an unreachable partition has errors until the end.
    const errors = application.errors.splice(0);
    await application.recovers(PARTITIONS + 1);
    await application.finish();
    assert.deepEqual([...(IMPATIENT.includes(library) ? [] : errors), ...application.errors], []);
    return (
      `${library}: ${PRODUCERS + CONSUMERS} clients had completed further records after ${seconds.toFixed(0)} s, ` +
      `with ${errors.length} errors; all groups have all ${application.acknowledged.size} acknowledged records`
    );
  });
}

/** librdkafka reports a failed authentication if it learns a broker's new address while it authenticates at the former one. */
export function checkJoins(site: Site): Promise<string> {
  return withClients(site, { library: "confluent-kafka", name: "joins" }, async (scene) => {
    const { application, gateways, addGateways } = scene;
    for (let round = 0; round < 2; round++) {
      await addGateways(2);
      // At a record a second, this outlasts the wait after a join and the moves.
      await application.recovers(15);
      for (const each of gateways) assert((await metricOf(each, PRODUCE_REQUESTS)) > 0, "a gateway has no producers");
    }
    await application.finish();
    assert.deepEqual([...application.errors, ...application.authenticationErrors], []);
    return `librdkafka moved from 2 to ${gateways.length} gateways without an error`;
  });
}

/** Starts a pool of two gateways, and the clients of one library. */
async function withClients(
  site: Site,
  { library, name }: { library: Library; name: string },
  run: (scene: Scene) => Promise<string>,
): Promise<string> {
  const gateways: Node[] = [];
  const addGateway = async () => gateways.push(await site.start("gateway", { "moldau.gateway.pool": name }));
  const addGateways = (length: number) => Promise.all(Array.from({ length }, addGateway));
  const admin = createAdmin(site.client());
  await admin.createTopic({ name, partitions: PARTITIONS }).finally(() => admin.close());
  const application = new Application(library, { site, topic: name });
  try {
    await addGateways(2);
    const bootstrap = bootstrapOf(gateways);
    const ids = Array.from({ length: PRODUCERS }, (_, i) => `${name}-${i}`);
    await application.produce(bootstrap, { rate: 1, ids });
    for (const id of ids.slice(0, CONSUMERS)) await application.consume(bootstrap, id);
    await application.hasProducers(PRODUCERS);
    await application.recovers(PARTITIONS);
    assert.deepEqual(application.errors, []);
    return await run({ application, gateways, addGateways });
  } finally {
    await Promise.all([application, ...gateways].map(({ program }) => program.stop("SIGKILL")));
  }
}
