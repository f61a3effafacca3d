import { createRequire } from "node:module";
import type { Worker } from "node:worker_threads";
import { startThread } from "@moldau/threads";
import { type MatcherAnswer, type MatcherLimits, matcherProgram, type MatcherRequest } from "./matcher-program";

export type Matched = { readonly names: readonly string[] } | { readonly refused: string };

/** A followed expression matches other topics than before. */
export type MatchChange = Extract<MatcherAnswer, { source: string }>;

export interface MatcherListener {
  onChange(change: MatchChange): void;
  /** The thread failed, and all followed expressions are lost. */
  onLost(): void;
}

const defaultLimits: MatcherLimits = { sourceLengthMax: 65_536, programSizeMax: 50_000, spentMsMax: 5_000 };
/** An expression within the limits needs a few megabytes. The rest is for names of topics and matches. */
const HEAP_MB_MAX = 512;

/**
 * Matches the regular expressions of clients, in the syntax of RE2, with `re2js`. Time is proportional to the text, but may still be half a
 * second for one name, and compiling cannot be interrupted. So this runs in a thread of its own, which starts with the first request.
 */
export class Matcher {
  private worker: Worker | undefined;
  private lastId = 0;
  private readonly waiting = new Map<number, (matched: Matched | undefined) => void>();
  private listener: MatcherListener | undefined;

  constructor(
    private readonly onError: (error: Error) => void,
    private readonly limits: Partial<MatcherLimits> = {},
  ) {}

  /** Sets the listener for changes of followed expressions. */
  listen(listener: MatcherListener): void {
    this.listener = listener;
  }

  /** The number of requests that await a response. */
  get waitingCount(): number {
    return this.waiting.size;
  }

  send(request: MatcherRequest): void {
    this.worker ??= this.start();
    this.worker.postMessage(request);
  }

  /** Resolves with undefined if the thread ends before it responds. */
  ask(
    request: { do: "follow"; source: string } | { do: "filter"; source: string; texts: readonly string[] },
  ): Promise<Matched | undefined> {
    const id = ++this.lastId;
    return new Promise((resolve) => {
      this.waiting.set(id, resolve);
      this.send({ ...request, id });
    });
  }

  stop(): void {
    const { worker } = this;
    this.end();
    void worker?.terminate();
  }

  private start(): Worker {
    const re2js = createRequire(__filename).resolve("re2js");
    const limits = { ...defaultLimits, ...this.limits };
    const worker = startThread(
      { code: matcherProgram },
      { workerData: { re2js, limits }, resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX } },
    );
    worker.on("message", (answer: MatcherAnswer) => {
      if ("source" in answer) return this.listener?.onChange(answer);
      const { id, ...matched } = answer;
      const resolve = this.waiting.get(id);
      this.waiting.delete(id);
      resolve?.(matched);
    });
    worker.on("error", (error: Error) => {
      if (this.worker !== worker) return;
      this.end();
      this.onError(error);
      this.listener?.onLost();
    });
    // The thread must not keep the process alive.
    worker.unref();
    return worker;
  }

  private end(): void {
    this.worker = undefined;
    for (const resolve of this.waiting.values()) resolve(undefined);
    this.waiting.clear();
  }
}
