import type { Figures } from "../measurement";

/** The work of a client in a run. */
export interface ClientTask {
  bootstrap: string;
  topic: string;
  records: number;
  recordBytes: number;
  batchBytes: number;
  /** A new consumer group. */
  group: string;
}

/** A third-party client in a process of its own. */
export interface OtherClient {
  name: string;
  /** Why the client cannot run on this machine; undefined if it can. May install what is missing. */
  whyNot(): string | undefined;
  produce(task: ClientTask): Promise<Figures>;
  consume(task: ClientTask): Promise<Figures>;
}
