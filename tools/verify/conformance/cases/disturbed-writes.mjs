// All clients write while something happens to the cluster. Every acknowledged record must be readable afterwards.
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { clientTest } from "../client-test.mjs";
import { assert, readLines, valuesOf } from "../harness.mjs";

/** `loginOf` gives a client its credentials for a secured cluster. */
export function describeDisturbedWrites(name, contexts, { disturb, loginOf = () => undefined }) {
  const writers = contexts
    .filter(({ client }) => !client.onlyOwnCases)
    .map((context, i) => ({ ...context, topic: `kill-${i}`, acked: join(context.dir, "acked") }));
  if (writers.length === 0) return;
  describe(name, () => {
    const tasks = [];
    beforeAll(async () => {
      try {
        for (const [i, { client, create, run, topic, acked }] of writers.entries()) {
          await create(topic, 3);
          const task = run({
            op: "produceStream",
            login: loginOf(client),
            topic,
            out: acked,
            prefix: `w${i}`,
            timeoutMs: 600_000,
          });
          task.finished.catch(() => undefined);
          tasks.push(task);
        }
        await delay(4000);
        await disturb();
      } finally {
        for (const task of tasks) task.stop();
      }
    });

    for (const [i, { client, run, out, topic, acked }] of writers.entries()) {
      clientTest(client, "no acknowledged record is lost", async () => {
        await tasks[i].finished;
        const wanted = new Set(readLines(acked));
        assert(wanted.size > 0, "no record was acknowledged");
        const file = out("kill-out");
        const reading = { op: "consume", topic, out: file, expected: wanted.size, idleMs: 6000 };
        await run({ ...reading, login: loginOf(client) }).finished;
        const seen = valuesOf([file]).map((v) => Buffer.from(v, "base64").toString());
        const have = new Set(seen);
        const lost = [...wanted].filter((value) => !have.has(value));
        assert(
          lost.length === 0,
          `${lost.length} of ${wanted.size} acknowledged records were lost, e.g. ${lost.slice(0, 3).join(", ")}`,
        );
        return `${wanted.size} acknowledged, 0 lost, ${seen.length - have.size} twice`;
      });
    }
  });
}
