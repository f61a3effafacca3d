// Batches of Kafka's Java client. Its frames differ from those of other clients: one of zstd declares no size, for example.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { batchSizeAt } from "@moldau/record-batch";
import type { codecs } from "../generator/batches";
import { WireConnection } from "../generator/connection";
import { checkProduced, produceFrame } from "../generator/requests";
import type { Topic } from "../generator/topics";
import { classPath } from "../systems/apache-kafka";

/** The default of the Java client. */
const IN_FLIGHT = 5;

interface BatchPlan {
  codec: keyof typeof codecs;
  /** The size before compression. */
  batchBytes: number;
  count: number;
  keys: number;
  seed: number;
}

export function javaBatches({ codec, batchBytes, count, keys, seed }: BatchPlan): Uint8Array[] {
  const jvm = ["-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", "-cp", classPath];
  const args = [join(__dirname, "Batches.java"), ...[codec, batchBytes, count, keys, seed].map(String)];
  const bytes = execFileSync("java", [...jvm, ...args], { maxBuffer: Infinity });
  const batches: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += batches.at(-1)!.length)
    batches.push(bytes.subarray(at, at + batchSizeAt(bytes, at)!));
  return batches;
}

/** Sends `count` requests of one batch each to a topic on one broker, and takes the batches and partitions in turn. */
export async function produceBatches(topic: Topic, batches: readonly Uint8Array[], count = batches.length) {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const connection = await WireConnection.open([...topic.leaders.keys()][0]!, reject);
  let sent = 0;
  let answered = 0;
  const send = (): void => {
    const frame = produceFrame(topic.name, [sent % topic.partitions], batches[sent++ % batches.length]!, -1);
    connection.request(frame, (response) => {
      try {
        checkProduced(response);
      } catch (error) {
        return reject(error as Error);
      }
      if (++answered === count) resolve();
      else if (sent < count) send();
    });
  };
  while (sent < Math.min(IN_FLIGHT, count)) send();
  await promise.finally(() => connection.close());
}
