import { fstatSync } from "node:fs";
import { watchCallers } from "./callers";

/** Decides when a test cluster ends: at a signal, when its caller is gone, when its input closes, or on request. */
export class Lifetime {
  readonly #end = Promise.withResolvers<NodeJS.Signals | undefined>();
  /** Resolves to the signal, if one has ended it. */
  readonly ended: Promise<NodeJS.Signals | undefined> = this.#end.promise;
  readonly #ownsInput: boolean;
  readonly #signals = new Set<NodeJS.Signals>(["SIGINT", "SIGTERM", "SIGHUP"]);

  constructor({ ownsInput }: { ownsInput: boolean }) {
    this.#ownsInput = ownsInput && isPipe(0);
    for (const signal of this.#signals) {
      process.on(signal, () => {
        if (this.#signals.has(signal)) this.#end.resolve(signal);
      });
    }
    watchCallers(() => this.end());
    // Reading from the start consumes the end of an input that was never open.
    if (this.#ownsInput) process.stdin.on("error", () => undefined).resume();
  }

  end(): void {
    this.#end.resolve(undefined);
  }

  ignore(signal: NodeJS.Signals): void {
    this.#signals.delete(signal);
  }

  /**
   * Call it once the cluster is ready. An input that has closed by then is no sign of the caller's end: `docker run` without
   * `-i` and many CI runners give every process a closed one.
   */
  beginToWatchInput(): void {
    if (!this.#ownsInput || process.stdin.readableEnded) return;
    for (const event of ["end", "error"]) process.stdin.once(event, () => this.end());
  }
}

/** A file or /dev/null ends at once, and reading a terminal would stop a background job. Node's own pipes are sockets. */
function isPipe(descriptor: number): boolean {
  try {
    const stat = fstatSync(descriptor);
    return stat.isFIFO() || stat.isSocket();
  } catch {
    return false;
  }
}
