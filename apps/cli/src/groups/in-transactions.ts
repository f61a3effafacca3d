// Sends standard input in transactions. Only committed records count, even if others were acknowledged.
import type { TransactionalProducer } from "@moldau/client";
import { CliError, describeError, isKafkaClientError, plural, type Session } from "@moldau/admin-kit";
import type { ProduceOutcome } from "../records/produce-lines";
import { bytes } from "../terminal/progress";

export class InTransactions {
  private committed: Pick<ProduceOutcome, "acknowledged" | "bytes"> = { acknowledged: 0, bytes: 0 };
  private transactions = 0;

  constructor(
    private readonly producer: TransactionalProducer,
    private readonly transactionalId: string,
  ) {}

  begin(): Promise<void> {
    return this.producer.beginTransaction();
  }

  /** Commits the records so far and begins the next transaction. */
  async next(soFar: ProduceOutcome): Promise<void> {
    await this.commit(soFar);
    await this.begin();
  }

  /** After the last record: commits, unless a record failed or the user interrupted the command. */
  async end(outcome: ProduceOutcome, interrupted: boolean): Promise<void> {
    if (outcome.failed === 0 && !interrupted) return this.commit(outcome);
    // The failure of a record is the error to report; if the abort fails too, that adds nothing.
    await this.producer.abortTransaction().catch(() => undefined);
  }

  async report(session: Session, topic: string, outcome: ProduceOutcome, seconds: number): Promise<void> {
    const { acknowledged: committed, bytes: committedBytes } = this.committed;
    const aborted = outcome.acknowledged + outcome.failed - committed;
    await session.note(
      `${plural(committed, "record")} committed in ${plural(this.transactions, "transaction")}, ` +
        `${bytes(committedBytes)} in ${seconds.toFixed(1)} s` +
        (aborted > 0 ? `; ${aborted} aborted` : ""),
    );
    const { transactions } = this;
    await session.print({ data: { topic, committed, aborted, transactions, bytes: committedBytes }, text: () => "" });
  }

  private async commit({ acknowledged, bytes: size }: ProduceOutcome): Promise<void> {
    try {
      await this.producer.commitTransaction();
    } catch (error) {
      if (!isKafkaClientError(error) || error.remedy !== "again") throw error;
      const records = plural(acknowledged - this.committed.acknowledged, "record");
      throw new CliError(
        `the outcome of the last ${records} is unknown: ${describeError(error.cause)}; ` +
          `if moldau txn describe ${this.transactionalId} shows CompleteCommit, they were committed`,
      );
    }
    if (acknowledged === this.committed.acknowledged) return;
    this.committed = { acknowledged, bytes: size };
    this.transactions++;
  }
}
