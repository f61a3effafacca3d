import { KafkaError, kafkaErrorName, timerMs } from "@moldau/base";
import type { CallContext } from "@moldau/rpc";
import type { RoleContext } from "./role";

/** A controller failover takes fewer attempts, and needs no warning. */
const FAILURES_BEFORE_WARNING = 5;

type Context = Pick<RoleContext<"broker" | "coordinator" | "gateway">, "nodeId" | "telemetry">;

export interface LedgerOptions {
  readonly deadlineMs: number;
  /** What this node does without a controller, as the start of the warning. */
  readonly fallback: string;
}

/** A node's exchange with one ledger of the active controller, which keeps a limit that holds across nodes. */
export class LedgerExchange {
  #timer: NodeJS.Timeout | undefined;
  #failuresInRow = 0;
  #isSending = false;

  constructor(
    private readonly context: Context,
    private readonly options: LedgerOptions,
  ) {}

  /** No report may begin while this is true. It could overtake the call, and the ledger would keep the older one. */
  get isSending(): boolean {
    return this.#isSending;
  }

  /** Replaces the schedule of the reports. */
  repeat(intervalMs: number, report: () => Promise<void>): void {
    this.stop();
    this.#timer = setInterval(() => void report(), timerMs(intervalMs)).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Returns the reply, or undefined if no active controller has responded. The caller then applies its fallback. */
  async send<Reply extends { readonly errorCode: number }>(
    call: (context: CallContext) => Promise<Reply>,
  ): Promise<Reply | undefined> {
    const { nodeId } = this.context;
    this.#isSending = true;
    try {
      const context = { traceparent: "", deadlineMs: this.options.deadlineMs, callerNodeId: nodeId };
      const reply = await call(context);
      if (reply.errorCode !== KafkaError.NONE) return void this.#failed(kafkaErrorName(reply.errorCode));
      this.#failuresInRow = 0;
      return reply;
    } catch (error) {
      return void this.#failed((error as Error).message);
    } finally {
      this.#isSending = false;
    }
  }

  #failed(reason: string): void {
    if (++this.#failuresInRow !== FAILURES_BEFORE_WARNING) return;
    this.context.telemetry.log.warn(
      { reason },
      `${this.options.fallback}, because no controller accepts its reports: check that the quorum has a leader`,
    );
  }
}
