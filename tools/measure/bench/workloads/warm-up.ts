import { consume, FilledTopic } from "./consume";
import { base, produceFigures, produceInto } from "./produce";
import type { Bench, Outcome } from "./step";
import { withTopic } from "./topic";

/**
 * Measures the first bytes that a new process writes and reads. A JVM is still compiling then (the first GB takes Apache Kafka
 * nearly three times as much CPU as the third one), so this comes before all comparisons.
 */
export async function firstBytes(bench: Bench): Promise<Outcome> {
  return await withTopic(bench, base.partitions, async (topic) => {
    const load = await produceInto(bench, topic, base, bench.amounts.warmUpBytes);
    return { figures: produceFigures(load), processes: load.processes };
  });
}

/** Writes and reads more data without a comparison. */
export async function warmUp(bench: Bench): Promise<Outcome> {
  const filled = new FilledTopic();
  const read = consume(filled);
  await filled.on(bench);
  await read(bench);
  const outcome = await read(bench);
  await filled.drop(bench);
  return outcome;
}
