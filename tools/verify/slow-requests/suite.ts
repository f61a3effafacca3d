import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { SlowGroup } from "@moldau/console-api";
import { eventually, until } from "../../support/cluster";
import { argumentsOf, check, describeUnless } from "../../support/suites";
import { type Fault, faults } from "./faults";
import { FAULT_MS, Site } from "./site";

argumentsOf("npm run verify -- slow-requests", {});

/** The requests that a fault has held up end within this time after it. */
const SETTLE_MS = 1_000;

describeUnless(process.platform !== "linux" && "Linux not found")("slow requests", () => {
  const site = new Site();
  beforeAll(() => site.open());
  afterAll(() => site.close());

  async function causesSince(startMs: number): Promise<SlowGroup[]> {
    const since = `${Math.ceil((Date.now() - startMs) / 1_000)}s`;
    return JSON.parse(await site.moldau("trace", "--slow", "--json", "--since", since)) as SlowGroup[];
  }

  /** `--since` has whole seconds, and must not reach back to earlier events. */
  async function begin(): Promise<number> {
    await sleep(SETTLE_MS + 1_000);
    return Date.now();
  }

  check("a healthy run names nothing", async () => {
    await site.admin.createTopic({ name: "quiet", assignments: [[1, 2, 3]] });
    const startMs = await begin();
    await site.consume("auditors", "quiet");
    await sleep(2 * FAULT_MS);
    assert.deepEqual(summaryOf(await causesSince(startMs)), "");
  });

  async function checkFault(fault: Fault): Promise<string> {
    await fault.prepare?.(site);
    const startMs = await begin();
    const nodeId = await fault.run(site);
    await sleep(SETTLE_MS);
    const causes = await causesSince(startMs);
    const summary = summaryOf(causes);
    const [first] = causes;
    assert.deepEqual([first?.cause, first?.nodeId, first?.error], [fault.cause, nodeId, fault.error ?? null], summary);
    const { apis, clients, topics, traceId } = first!;
    assert(fault.api === undefined || apis.includes(fault.api), summary);
    assert(clients.includes(`${fault.client} (127.0.0.1)`), `the clients are ${clients.join()}`);
    assert(fault.topic === undefined || topics.includes(fault.topic), `the topics are ${topics.join()}`);
    await eventually(() => {
      const exported = site.collector.spans.filter((span) => span.traceId === traceId);
      const attributes = exported.find((span) => "moldau.cause" in span.attributes)?.attributes;
      assert.deepEqual([attributes?.["moldau.cause"], attributes?.["moldau.cause.node.id"]], [fault.cause, nodeId]);
      const names = exported.map(({ name }) => name);
      assert(fault.span === undefined || names.includes(fault.span), `the spans are ${names.join()}`);
    });
    await until("all replicas are in sync", async () => {
      const [orders] = await site.admin.describeTopics(["orders"]);
      return orders!.partitions.every(({ isr, replicas }) => isr.length === replicas.length);
    });
    return summary;
  }

  for (const [name, fault] of Object.entries(faults)) check(name, () => checkFault(fault));

  check("the text has each cause, and a trace for each", async () => {
    const text = await site.moldau("trace", "--slow");
    assert.match(text, /^\d+ % waited for follower 3\n +requests: +\d+ .*\n +clients: +shop /m);
    assert.match(text, / gateway blocked .* ◀ slowest$/m);
    assert.match(text, /^waited for follower 3: trace \w{32},[^]* wait for follower 3 /m);
  });
});

function summaryOf(causes: readonly SlowGroup[]): string {
  return causes.map(({ share, text, apis }) => `${Math.round(share * 100)} % ${text} (${apis.join()})`).join("; ");
}
