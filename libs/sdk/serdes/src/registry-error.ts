/**
 * An error response from a registry, with the registry's own message, or a failure to reach the registry (`status` 0).
 */
export class SchemaRegistryError extends Error {
  override name = "SchemaRegistryError";
  /** The HTTP status. */
  readonly status: number;
  /** The registry's `error_code`, such as 40401 for an unknown subject. */
  readonly code: number;
  /** Whether a retry may succeed. The client has already retried several times. */
  readonly retriable: boolean;

  constructor(message: string, facts: { status: number; code?: number; retriable?: boolean }) {
    super(message);
    const { status } = facts;
    this.status = status;
    this.code = facts.code ?? status;
    this.retriable = facts.retriable ?? (status === 0 || status === 408 || status === 429 || status >= 500);
  }
}
