/** The client that sent a request. */
export interface Caller {
  readonly apiVersion: number;
  readonly clientId: string;
  /** In Kafka's format: `/10.0.0.7`. */
  readonly clientHost: string;
}
