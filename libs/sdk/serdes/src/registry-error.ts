/** A registry's refusal, in its own words, or the failure to reach one (`status` 0). */
export class SchemaRegistryError extends Error {
  override name = "SchemaRegistryError";
  /** Of HTTP. */
  readonly status: number;
  /** The registry's `error_code`, such as 40401 for an unknown subject. */
  readonly code: number;
  /** Whether another attempt may help. The client has made several. */
  readonly retriable: boolean;

  constructor(message: string, facts: { status: number; code?: number; retriable?: boolean }) {
    super(message);
    const { status } = facts;
    this.status = status;
    this.code = facts.code ?? status;
    this.retriable = facts.retriable ?? (status === 0 || status === 408 || status === 429 || status >= 500);
  }
}
