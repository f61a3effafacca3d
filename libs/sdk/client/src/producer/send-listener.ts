import type { DeliveryListener, RecordPlace } from "../api";
import type { SendSpan } from "../spans";
import type { SenderTransaction } from "./sender";

/** Receives the location of the record at `index` of a call, or else its error. */
export type SendEnd = (index: number, at: RecordPlace | undefined, error?: Error) => void;

/** The listener of a record of `send` or `sendAll`. It is a class so that a record costs neither closures nor a promise. */
export class SendListener implements DeliveryListener {
  span: SendSpan | undefined = undefined;

  constructor(
    private readonly index: number,
    private readonly end: SendEnd,
    private readonly transaction: SenderTransaction | undefined,
  ) {}

  onAcknowledged(at: RecordPlace): void {
    this.span?.sent(at);
    this.end(this.index, at);
  }

  onFailed(error: Error): void {
    this.span?.failed(error);
    this.transaction?.recordFailed(error);
    // The transaction's own error says what to do.
    this.end(this.index, undefined, this.transaction?.terminalError ?? error);
  }
}
