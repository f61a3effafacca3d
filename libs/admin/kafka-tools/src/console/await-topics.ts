import type { Terminal } from "@moldau/admin-kit";
import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";

const RETRY_MS = 200;

/**
 * Kafka's console consumer waits for a topic that does not exist yet, and scripts start it right after they create a connector. A
 * negative `timeoutMs` means no limit. The result is "missing" after that time or an interruption.
 */
export async function awaitTopics(
  admin: Pick<Admin, "describeTopics">,
  topics: readonly string[],
  { terminal, timeoutMs }: { terminal: Pick<Terminal, "interrupted" | "notes" | "nowMs" | "sleep">; timeoutMs: number },
): Promise<"existed" | "appeared" | "missing"> {
  const startMs = terminal.nowMs();
  for (let interrupted: AbortSignal | undefined; ;) {
    try {
      await admin.describeTopics(topics);
      return interrupted === undefined ? "existed" : "appeared";
    } catch (error) {
      if ((error as { code?: unknown }).code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION) throw error;
    }
    if (interrupted === undefined) await terminal.notes.write(`Waiting for the topic ${topics.join(", ")}.\n`);
    interrupted ??= terminal.interrupted();
    await terminal.sleep(RETRY_MS, interrupted);
    const isOver = timeoutMs >= 0 && terminal.nowMs() - startMs > timeoutMs;
    if (isOver || interrupted.aborted) return "missing";
  }
}
