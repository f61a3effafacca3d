import { KafkaError, SizedCache } from "@moldau/base";
import { codecOf, type GeneratedType, type RecoveredReply, type RecoverReplyRequest } from "@moldau/contracts";
import type { CallContext } from "@moldau/rpc";
import type { Quorum } from "./quorum";

/** A caller asks within seconds, and this limit holds thousands of ordinary replies. */
const BYTES_MAX = 4 * 1024 * 1024;
/** The estimated memory of an entry, without its reply. */
const ENTRY_BYTES = 400;

type Handler<Request, Reply> = (request: Request, call: CallContext) => Promise<Reply>;

/**
 * Keeps the replies to recent changes by the ids of their requests, for callers whose connection broke. They cannot repeat such a
 * request, because the repetition would fail with an error such as TOPIC_ALREADY_EXISTS. Replies are not replicated.
 */
export class RecentReplies {
  private readonly running = new Map<number, Promise<unknown>>();
  /** Encoded replies. The value is null if the caller asked for a reply before its request arrived. */
  private readonly replies = new SizedCache<number, Uint8Array | null>(BYTES_MAX);

  constructor(private readonly quorum: Pick<Quorum, "isActive" | "leaderId">) {}

  /** Wraps a method, so that its replies are kept. */
  keep<Request extends { requestId?: number | undefined }, Reply extends { errorCode?: number | undefined }>(
    type: GeneratedType<Reply>,
    handler: Handler<Request, Reply>,
  ): Handler<Request, Reply> {
    return async (request, call) => {
      const { requestId } = request;
      if (requestId === undefined) return handler(request, call);
      // The client may have repeated the request meanwhile, and may even have reverted it.
      if (this.replies.get(requestId) === null) throw new Error("the caller has given up this request");
      const handled = handler(request, call).then((reply) => {
        // After NOT_CONTROLLER, the caller sends the request again with the same id.
        if (reply.errorCode !== KafkaError.NOT_CONTROLLER) this.store(requestId, codecOf(type).encode(reply));
        return reply;
      });
      this.running.set(requestId, handled);
      return handled.finally(() => this.running.delete(requestId));
    };
  }

  /** Waits for the request if it is running. If it has not arrived, it will not be executed later. */
  async recover({ requestId }: RecoverReplyRequest): Promise<RecoveredReply> {
    while (this.running.has(requestId)) await this.running.get(requestId)!.catch(() => undefined);
    const reply = this.replies.get(requestId) ?? undefined;
    const { isActive, leaderId } = this.quorum;
    if (reply !== undefined) return { errorCode: KafkaError.NONE, leaderId, reply };
    this.store(requestId, null);
    return { errorCode: isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER, leaderId };
  }

  private store(requestId: number, reply: Uint8Array | null): void {
    // A copy does not keep a pooled buffer alive.
    this.replies.set(requestId, reply && new Uint8Array(reply), ENTRY_BYTES + (reply?.length ?? 0));
  }
}
