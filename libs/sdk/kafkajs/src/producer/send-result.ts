import { compareText } from "@moldau/base";
import type { DeliveryListener, RecordPlace } from "@moldau/client";
import type { RecordMetadata } from "../api";
import type { Send } from "./read-send";

/** The response whose records are being acknowledged. */
export interface LatestResponse {
  logAppendTimeMs: number;
  logStartOffset: number;
}

/** Collects the outcomes of one call's records. It settles when all are known, so that a caller's retry cannot overtake one. */
export class SendResult implements DeliveryListener {
  readonly promise: Promise<RecordMetadata[]>;
  private readonly results: RecordMetadata[] = [];
  private last: RecordMetadata | undefined;
  private error: Error | undefined;
  private settle!: () => void;

  constructor(
    private pending: number,
    readonly settings: Send["settings"],
    private readonly response: LatestResponse,
  ) {
    this.promise = new Promise((resolve, reject) => {
      this.settle = () => (this.error === undefined ? resolve(firstOfEachPartition(this.results)) : reject(this.error));
    });
    if (pending === 0) this.settle();
  }

  onAcknowledged({ partition, offset }: RecordPlace, topicName: string): void {
    if (this.last?.partition !== partition || this.last.topicName !== topicName) {
      this.last = {
        topicName,
        partition,
        errorCode: 0,
        baseOffset: String(offset),
        logAppendTime: String(this.response.logAppendTimeMs),
        logStartOffset: String(this.response.logStartOffset),
      };
      this.results.push(this.last);
    }
    if (--this.pending === 0) this.settle();
  }

  onFailed(error: Error): void {
    this.error ??= error;
    if (--this.pending === 0) this.settle();
  }
}

/** Keeps one result for each partition, since the records of a large call are in several batches. */
function firstOfEachPartition(results: RecordMetadata[]): RecordMetadata[] {
  if (results.length < 2) return results;
  const compare = (a: RecordMetadata, b: RecordMetadata) =>
    compareText(a.topicName, b.topicName) || a.partition - b.partition;
  return results.sort(compare).filter((each, index) => index === 0 || compare(each, results[index - 1]!) !== 0);
}
