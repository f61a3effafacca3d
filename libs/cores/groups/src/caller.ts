/** The client that sent a request. */
export interface Caller {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The client's address in Kafka's format, such as `/10.0.0.7`. */
  readonly clientHost: string;
  /** The client's tenant, if a gateway has mapped the names in the request to that tenant's. */
  readonly tenant?: string | undefined;
}
