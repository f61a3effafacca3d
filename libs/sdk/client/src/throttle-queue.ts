import { KafkaError, timerMs } from "@moldau/base";
import { KafkaClientError } from "./client-error";

interface WaitingRequest {
  send(): void;
  fail(error: Error): void;
  /** Longest wait. */
  timeoutMs: number;
  /** Names the request in its error. */
  what: string;
}

/**
 * Requests that wait while a node throttles this client. They are sent in order when the throttle time is over: the node would not
 * read them earlier, and their time limits would run. Nodes since Kafka 2.0 answer first and throttle afterwards, so the time
 * counts from the response. Source: KIP-219.
 */
export class ThrottleQueue {
  private untilMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private waiting: WaitingRequest[] = [];

  get isThrottled(): boolean {
    return this.timer !== undefined;
  }

  /** Takes the throttle time of a response. A shorter time does not end a longer one. */
  throttle(throttleTimeMs: number): void {
    const untilMs = performance.now() + throttleTimeMs;
    if (throttleTimeMs <= 0 || (this.isThrottled && untilMs <= this.untilMs)) return;
    this.untilMs = untilMs;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.sendWaiting(), timerMs(throttleTimeMs));
  }

  /** Queues a request, or fails it at once if it would wait for too long. */
  add(request: WaitingRequest): void {
    const leftMs = Math.ceil(this.untilMs - performance.now());
    if (leftMs <= request.timeoutMs) {
      this.waiting.push(request);
      return;
    }
    const what = `${request.what}: the client's quota is exceeded; the node accepts requests again in ${leftMs} ms`;
    request.fail(new KafkaClientError(what, KafkaError.THROTTLING_QUOTA_EXCEEDED));
  }

  close(reason: Error): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    for (const { fail } of this.waiting.splice(0)) fail(reason);
  }

  private sendWaiting(): void {
    this.timer = undefined;
    for (const { send } of this.waiting.splice(0)) send();
  }
}
