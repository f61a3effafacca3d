// What the worker relies on in every source: whatever happens, reading from a stored offset delivers the rest.
import assert from "node:assert/strict";
import type { ConfigDefinition } from "../config/definition";
import type { SourceRecord } from "../data/record";
import type { SourceConnector } from "../plugins/source";
import {
  assertOutage,
  assertRows,
  type Contract,
  CONTRACT_TIMEOUT_MS,
  type ContractChecks,
  type ContractRow,
  contractRows,
  oversizedRow,
  recover,
} from "./contract";
import type { HarnessOptions } from "./test-context";
import { type SourceHarness, type StoredOffset, testSource } from "./test-source";

export interface SourceContract extends Contract {
  /** Prepares an empty system for one check. `write` adds rows to it, whose ids ascend. */
  open(
    name: string,
  ): Promise<Pick<HarnessOptions, "config"> & { write(rows: readonly ContractRow[]): Promise<unknown> }>;
  /** Returns undefined for a record that is not a row, such as a heartbeat. */
  rowOf(this: void, record: SourceRecord): ContractRow | undefined;
  /** Adds input that can never become a record. Without it, there is no such check. */
  readonly writeBad?: (name: string, id: number) => Promise<unknown>;
}

/** A source may wait for the end of an outage instead of failing. */
const OUTAGE_MS_MAX = 1000;

class SourceRun<D extends ConfigDefinition> {
  readonly rows: ContractRow[] = [];
  rejected = 0;
  private task: SourceHarness | undefined;
  private stored = { offsets: [] as StoredOffset[], rows: 0 };

  constructor(
    private readonly source: SourceConnector<D>,
    private readonly options: HarnessOptions,
    private readonly rowOf: SourceContract["rowOf"],
  ) {}

  async readThrough(id: number): Promise<void> {
    // The worker does not validate a task that it restarts.
    const task = (this.task ??= await testSource(
      { ...this.source, validate: undefined },
      { ...this.options, offsets: this.stored.offsets, tolerateErrors: true },
    ));
    const timer = setTimeout(() => void task.close(), CONTRACT_TIMEOUT_MS);
    try {
      while (!this.rows.some((row) => row.id === id)) {
        const [record] = await task.take(1);
        assert.ok(record, `The row ${id} did not arrive.`);
        const row = this.rowOf(record);
        if (row) this.rows.push(row);
      }
    } catch (error) {
      await this.crash();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  commit(): void {
    this.stored = { offsets: this.task!.commit(), rows: this.rows.length };
  }

  /** Simulates a crash, in which the records after the last commit never reach Kafka. */
  async crash(): Promise<void> {
    const { task } = this;
    this.task = undefined;
    this.rejected += task?.rejected.length ?? 0;
    this.rows.length = this.stored.rows;
    await task?.close();
  }
}

/** The checks `restart`, `rebalance`, `oversized`, `outage` and `rejection` for a source. They need no cluster. */
export function sourceContract<D extends ConfigDefinition>(
  source: SourceConnector<D>,
  contract: SourceContract,
): ContractChecks {
  const { outage, writeBad } = contract;
  type Event = (
    run: SourceRun<D>,
    write: (rows: readonly ContractRow[]) => Promise<unknown>,
    name: string,
  ) => Promise<unknown>;

  /** `event` happens after the rows 0 to 4 are committed, and before the rows from 100. */
  const check = (name: string, event: Event): ContractChecks => ({
    async [name]() {
      const system = await contract.open(`contract_${name}`);
      const run = new SourceRun(source, system, contract.rowOf);
      const written: ContractRow[] = [];
      const write = (rows: readonly ContractRow[]) => system.write(rows).then(() => written.push(...rows));
      try {
        await write(contractRows(0, 5));
        await run.readThrough(4);
        run.commit();
        await event(run, write, `contract_${name}`);
        await write(contractRows(100, 5));
        await run.readThrough(104);
        run.commit();
      } finally {
        await run.crash();
      }
      const isRejected = name === "oversized" ? !run.rows.some(({ id }) => id === 50) : name === "rejection";
      assert.equal(
        run.rejected,
        Number(isRejected),
        `The source rejected ${run.rejected} inputs instead of ${Number(isRejected)}.`,
      );
      assertRows(
        run.rows,
        written.filter(({ id }) => id !== 50 || !isRejected),
      );
      assert.equal(run.rows.filter(({ id }) => id === 0).length, 1, "The source started again at its first row.");
    },
  });
  return {
    ...check("restart", async (run, write) => {
      await write(contractRows(5, 5));
      await run.readThrough(9);
      await run.crash();
    }),
    // The task moves to another worker after each record.
    ...check("rebalance", async (run, write) => {
      await write(contractRows(5, 4));
      for (let id = 5; id < 9; id++) {
        await run.readThrough(id);
        run.commit();
        await run.crash();
      }
    }),
    ...check("oversized", (_run, write) => write([oversizedRow(50)])),
    ...(outage &&
      check("outage", async (run, write) => {
        const restore = await outage();
        const reading = run.readThrough(9).catch(assertOutage);
        await Promise.race([reading, new Promise((resolve) => setTimeout(resolve, OUTAGE_MS_MAX))]).finally(restore);
        await write(contractRows(5, 5));
        await reading;
        await recover(() => run.readThrough(9));
      })),
    ...(writeBad && check("rejection", (_run, _write, name) => writeBad(name, 50))),
  };
}
