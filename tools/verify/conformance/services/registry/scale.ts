import assert from "node:assert/strict";
import { anonymousMb } from "../../../../measure/bench/figures/memory";
import { type Result, runSteps } from "../results";
import type { Stage } from "../stage";
import { ok, record } from "./ask";

const SCHEMAS = 10_000;
const VERSIONS = 5;
const CONNECTIONS = 16;
const LOOK_UP_MS = 5_000;

/** Measures one node with 10,000 Avro schemas of about 1 kB. Only wrong answers fail; the figures stand beside their goals. */
export async function scale(stage: Stage): Promise<Result[]> {
  const cluster = await stage.cluster();
  let node = await cluster.registry();
  const nameOf = (i: number): string => `S${Math.floor(i / VERSIONS)}`;
  const requests = Array.from({ length: SCHEMAS }, (_, i) => record(nameOf(i), 15 + (i % VERSIONS)));
  const memory = (): string => `${anonymousMb(node.pid).toFixed()} MB`;
  const whenEmpty = memory();
  return runSteps({
    async register() {
      const timesMs: number[] = [];
      for (const [i, request] of requests.entries()) {
        const startMs = performance.now();
        assert.equal((await ok(node, `POST /subjects/${nameOf(i)}/versions`, request)).id, i + 1);
        if (timesMs.push(performance.now() - startMs) % 2_000 === 0) console.error(`  ${i + 1} registered`);
      }
      timesMs.sort((a, b) => a - b);
      const at = (share: number): string => timesMs[Math.floor(share * SCHEMAS)]!.toFixed(1);
      return `median ${at(0.5)} ms, p99 ${at(0.99)} ms (goal: under 20)`;
    },
    async start() {
      await node.stop();
      const startMs = performance.now();
      node = await cluster.registry();
      await ok(node, `GET /schemas/ids/${SCHEMAS}`);
      return `${Math.round(performance.now() - startMs)} ms to the first answer (goal: under 2000); ${memory()}, empty ${whenEmpty}`;
    },
    async "look up by id"() {
      let count = 0;
      const endMs = performance.now() + LOOK_UP_MS;
      const lookUp = async (): Promise<void> => {
        while (performance.now() < endMs) {
          const i = count++ % SCHEMAS;
          assert.equal((await ok(node, `GET /schemas/ids/${i + 1}`)).schema, requests[i]!.schema);
        }
      };
      await Promise.all(Array.from({ length: CONNECTIONS }, lookUp));
      return `${Math.round((1000 * count) / LOOK_UP_MS)} a second (goal: over 5000); ${memory()}`;
    },
  });
}
