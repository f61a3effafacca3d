import { KafkaError, type NodeId } from "@moldau/base";
import { type CallContext, noContext } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { sleep } from "@moldau/timers";

const DEADLINE_MS = 10_000;
const RETRY_MS = 1_000;

/** Repeats a report until the controller has stored it, or `signal` is aborted. Never rejects. */
export async function repeatReport(
  { nodeId, log, signal }: { nodeId: NodeId; log: Pick<Logger, "debug">; signal: AbortSignal },
  send: (call: CallContext) => Promise<{ errorCode: number }>,
): Promise<void> {
  const call = { ...noContext, deadlineMs: DEADLINE_MS, callerNodeId: nodeId };
  for (; !signal.aborted; await sleep(RETRY_MS, { signal, ref: false })) {
    try {
      const { errorCode } = await send(call);
      if (errorCode === KafkaError.NONE) return;
    } catch (error) {
      log.debug({ err: error }, "cannot report a loss to the controller");
    }
  }
}
