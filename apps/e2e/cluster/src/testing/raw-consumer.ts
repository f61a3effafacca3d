import { splitAddress } from "@moldau/base";
import { ApiKey, type FetchRequest, type FetchResponse } from "@moldau/protocol";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import { RawConnection } from "./raw-connection";

export type FetchedPartition = FetchResponse["responses"][number]["partitions"][number];

export interface RawConsumerOptions {
  topic: string;
  partitions: number;
  usesSession?: boolean;
  isolationLevel?: number;
}

/** Fetches the partitions in `positions` on one connection, and advances them. It never retries. */
export class RawConsumer {
  positions: Map<number, number>;
  readonly #connection: RawConnection;
  #session = { id: 0, epoch: 0, positions: new Map<number, number>() };

  constructor(
    address: string,
    readonly options: RawConsumerOptions,
  ) {
    const { host, port } = splitAddress(address)!;
    this.#connection = new RawConnection(host, Number(port));
    this.positions = new Map(Array.from({ length: options.partitions }, (_, partition) => [partition, 0]));
  }

  async fetch(overrides: Partial<FetchRequest> = {}): Promise<FetchedPartition[]> {
    const { topic, usesSession = true, isolationLevel = 0 } = this.options;
    const { id, epoch, positions: sent } = this.#session;
    const partitions = [...this.positions]
      .filter(([partition, offset]) => sent.get(partition) !== offset)
      .map(([partition, fetchOffset]) => ({ partition, fetchOffset, partitionMaxBytes: 1024 * 1024 }));
    const response = await this.#connection.send<FetchResponse>(ApiKey.Fetch, 12, {
      maxWaitMs: 60_000,
      minBytes: 1,
      isolationLevel,
      sessionId: id,
      sessionEpoch: usesSession ? epoch : -1,
      topics: [{ topic, partitions }],
      forgottenTopicsData: [{ topic, partitions: [...sent.keys()].filter((each) => !this.positions.has(each)) }],
      ...overrides,
    });
    if (response.errorCode !== 0) throw new Error(`the fetch failed with error ${response.errorCode}`);
    if (usesSession) this.#session = { id: response.sessionId, epoch: epoch + 1, positions: new Map(this.positions) };
    const fetched = response.responses.flatMap((each) => each.partitions);
    for (const { partitionIndex, records } of fetched)
      for (const { header } of batchesOf(records ?? new Uint8Array(0)))
        this.positions.set(partitionIndex, lastOffset(header) + 1);
    return fetched.sort((a, b) => a.partitionIndex - b.partitionIndex);
  }

  [Symbol.dispose](): void {
    this.#connection.socket.destroy();
  }
}
