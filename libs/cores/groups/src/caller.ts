/** The client that sent a request. */
export interface Caller {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The client's address in Kafka's format, such as `/10.0.0.7`. */
  readonly clientHost: string;
  /** Set if a gateway has mapped the names of this tenant. */
  readonly tenant?: string | undefined;
}
