const TRACES_PER_SECOND_MAX = 20;
const TRACEPARENT_LENGTH = 55;

type Header = { readonly value: Uint8Array | string | null } & ({ readonly name: string } | { readonly key: string });

/**
 * Finds the records that are forwarded with a sampled trace context, so that their request can name that trace. A gateway does not
 * search without a collector. It records every request that names a trace, hence the limit.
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

  private admit(value: Uint8Array | string): string | undefined {
    const digit = typeof value === "string" ? value.charCodeAt(value.length - 1) : value[value.length - 1]!;
    // The sampled flag is the lowest bit of the last hexadecimal digit. `digit >> 6` is 1 for letters, whose codes have it
    // inverted.
    if (((digit + (digit >> 6)) & 1) === 0) return undefined;
    const second = Math.floor(performance.now() / 1_000);
    if (second !== this.second) [this.second, this.count] = [second, 0];
    if (this.count >= TRACES_PER_SECOND_MAX) return undefined;
    this.count++;
    return Buffer.from(value).toString();
  }
}
