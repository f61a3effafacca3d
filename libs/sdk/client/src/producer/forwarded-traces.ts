const TRACES_PER_SECOND_MAX = 20;
const TRACEPARENT_LENGTH = 55;

type Header = { readonly value: Uint8Array | string | null } & ({ readonly name: string } | { readonly key: string });

/**
 * Finds the records whose `traceparent` header already has a sampled trace context, for example because the program forwards
 * them. Their Produce request then names that trace, because a gateway without a collector does not search the records for
 * it. A gateway records every request that names a trace, so the number of traces per second is limited.
 */
export class ForwardedTraces {
  private second = 0;
  private count = 0;

  traceparentOf(headers: readonly Header[] | undefined): string | undefined {
    if (headers === undefined) return undefined;
    for (const header of headers) {
      const { value } = header;
      if (value?.length !== TRACEPARENT_LENGTH) continue;
      if (("name" in header ? header.name : header.key) === "traceparent") return this.admit(value);
    }
    return undefined;
  }

  /** Returns the header as text if its trace is sampled and the limit of this second is not reached. */
  private admit(value: Uint8Array | string): string | undefined {
    const digit = typeof value === "string" ? value.charCodeAt(value.length - 1) : value[value.length - 1]!;
    // The sampled flag is the lowest bit of the last hexadecimal digit. The character codes of 0 to 9 have the same lowest bit
    // as their values, and those of a to f the opposite one. `digit >> 6` is 1 only for letters, and corrects that.
    if (((digit + (digit >> 6)) & 1) === 0) return undefined;
    const second = Math.floor(performance.now() / 1_000);
    if (second !== this.second) [this.second, this.count] = [second, 0];
    if (this.count >= TRACES_PER_SECOND_MAX) return undefined;
    this.count++;
    return Buffer.from(value).toString();
  }
}
