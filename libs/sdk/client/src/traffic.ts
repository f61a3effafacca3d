import type { ClientMetric } from "./api";

/** Traffic over all of a client's connections since it was created. */
export class Traffic {
  requests = 0;
  responses = 0;
  bytesOut = 0;
  bytesIn = 0;
  connectionsMade = 0;
  connectionsClosed = 0;

  /** Named as in Java's client. Source: org.apache.kafka.common.network.Selector. */
  metrics(group: string): ClientMetric[] {
    const values = {
      "connection-close-total": this.connectionsClosed,
      "connection-count": this.connectionsMade - this.connectionsClosed,
      "connection-creation-total": this.connectionsMade,
      "incoming-byte-total": this.bytesIn,
      "outgoing-byte-total": this.bytesOut,
      "request-total": this.requests,
      "response-total": this.responses,
    };
    return Object.entries(values).map(([name, value]) => ({ group, name, value }));
  }
}
