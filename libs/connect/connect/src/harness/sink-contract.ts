/**
 * Test checks for authors of sinks. Each check writes rows, causes an event such as a crash, and writes more rows. It then
 * verifies what the worker relies on: an offset is committed only for a record that is stored or rejected.
 */
import assert from "node:assert/strict";
import type { ConfigDefinition } from "../config/definition";
import type { SinkRecord } from "../data/record";
import { errorKindOf } from "../errors";
import { putIsolating } from "../plugins/put-isolating";
import type { SinkConnector, SinkTask } from "../plugins/sink";
import {
  assertOutage,
  assertRows,
  type Contract,
  type ContractChecks,
  type ContractRow,
  contractRows,
  oversizedRow,
  recover,
} from "./contract";
import { type HarnessOptions, testContext } from "./test-context";

export interface SinkContract extends Contract {
  /** Prepares an empty target for one check. `name` is also the topic. `rows` reads what the target has stored. */
  open(name: string): Promise<Pick<HarnessOptions, "config"> & { rows(): Promise<readonly ContractRow[]> }>;
  /** By default, the key is the id, and the value is the row without a schema. */
  readonly recordOf?: (row: ContractRow) => Partial<SinkRecord>;
  /** A record that the sink can never store. Without it, there is no such check. */
  readonly badRecord?: Partial<SinkRecord>;
}

/** Plays the worker for one partition, which one of two tasks owns. */
class SinkRun<D extends ConfigDefinition> {
  readonly rejected = new Set<number>();
  committed = 0;
  private readonly log: SinkRecord[] = [];
  private readonly tasks = new Map<number, { task: SinkTask; stop: AbortController }>();
  private owner = 0;
  /** Undefined until the partition is assigned. */
  private position: number | undefined;
  private readonly reject = (record: SinkRecord): void => void this.rejected.add(record.offset);

  constructor(
    private readonly sink: SinkConnector<D>,
    private readonly topic: string,
    private readonly options: HarnessOptions,
  ) {}

  append(records: readonly Partial<SinkRecord>[]): void {
    const { topic, log } = this;
    for (const record of records)
      log.push({ key: null, value: null, ...record, topic, originalTopic: topic, partition: 0, offset: log.length });
  }

  /** Writes the remaining records, and commits. */
  async deliver({ isFinal }: { isFinal: boolean }): Promise<void> {
    try {
      const task = await this.ownerTask();
      this.position ??= (await task.assigned?.([{ topic: this.topic, partition: 0 }]))?.[0]?.offset ?? this.committed;
      while (this.position < this.log.length) {
        const batch = this.log.slice(this.position, this.position + (task.batchSizeMax ?? Infinity));
        await putIsolating(batch, async (part) => task.put(part), this.reject);
        this.position += batch.length;
      }
      this.committed = task.flush ? ((await task.flush({ isFinal }))[0]?.offset ?? this.committed) : this.position;
    } catch (error) {
      if (errorKindOf(error) !== "retriable") await this.crash();
      throw error;
    }
  }

  /** The partition moves without a final flush, as after an expired session. */
  async rebalance(): Promise<void> {
    await (await this.ownerTask()).revoked?.([{ topic: this.topic, partition: 0 }]);
    this.owner = 1 - this.owner;
    this.position = undefined;
  }

  async crash(): Promise<void> {
    for (const { task, stop } of this.tasks.values()) {
      stop.abort();
      await task.close?.();
    }
    this.tasks.clear();
    this.position = undefined;
  }

  private async ownerTask(): Promise<SinkTask> {
    if (!this.tasks.has(this.owner)) {
      const stop = new AbortController();
      const context = {
        ...testContext(this.sink, this.options, stop.signal),
        taskId: this.owner,
        taskCount: 2,
        reject: this.reject,
      };
      this.tasks.set(this.owner, { task: await this.sink.start(context), stop });
    }
    return this.tasks.get(this.owner)!.task;
  }
}

/** The checks `restart`, `rebalance`, `oversized`, `outage` and `rejection` for a sink. They need no cluster. */
export function sinkContract<D extends ConfigDefinition>(
  sink: SinkConnector<D>,
  contract: SinkContract,
): ContractChecks {
  const { outage, badRecord, recordOf = (row) => ({ key: row.id, value: { ...row } }) } = contract;
  const first = contractRows(0, 5);
  const second = contractRows(5, 5);
  const last = contractRows(100, 5);

  /** `event` happens between the first and the last rows, and returns the further rows that must be stored. */
  const check = (
    name: string,
    event: (run: SinkRun<D>) => Promise<{ rows: ContractRow[]; rejected?: number[] }>,
  ): ContractChecks => ({
    async [name]() {
      const target = await contract.open(`contract_${name}`);
      const run = new SinkRun(sink, `contract_${name}`, target);
      try {
        run.append(first.map(recordOf));
        await run.deliver({ isFinal: false });
        const { rows, rejected = [] } = await event(run);
        run.append(last.map(recordOf));
        await run.deliver({ isFinal: true });
        const expected = [...first, ...rows, ...last];
        assert.deepEqual(
          [...run.rejected],
          rejected,
          `The sink rejected the offsets [${[...run.rejected].join()}] instead of [${rejected.join()}].`,
        );
        assertRows(await target.rows(), expected);
        assert.equal(
          run.committed,
          expected.length + rejected.length,
          "The final flush did not return the end of the partition.",
        );
      } finally {
        await run.crash();
      }
    },
  });
  return {
    ...check("restart", async (run) => {
      await run.crash();
      const { committed } = run;
      run.append(second.map(recordOf));
      await run.deliver({ isFinal: true });
      // The second crash comes between the flush and the commit.
      run.committed = committed;
      await run.crash();
      return { rows: second };
    }),
    ...check("rebalance", async (run) => {
      await run.rebalance();
      run.append(second.map(recordOf));
      await run.deliver({ isFinal: true });
      await run.rebalance();
      return { rows: second };
    }),
    ...check("oversized", async (run) => {
      const large = oversizedRow(50);
      run.append([large, ...second].map(recordOf));
      await run.deliver({ isFinal: false });
      return run.rejected.size > 0 ? { rows: second, rejected: [first.length] } : { rows: [large, ...second] };
    }),
    ...(outage &&
      check("outage", async (run) => {
        const restore = await outage();
        run.append(second.map(recordOf));
        await run.deliver({ isFinal: true }).catch(assertOutage).finally(restore);
        assert.ok(run.committed <= first.length, "Records were committed during the outage.");
        await recover(() => run.deliver({ isFinal: true }));
        return { rows: second };
      })),
    ...(badRecord &&
      check("rejection", (run) => {
        run.append([...second.map(recordOf), badRecord]);
        return Promise.resolve({ rows: second, rejected: [first.length + second.length] });
      })),
  };
}
