// A cluster in memory behind the client's interface: enough behaviour for the commands' specs, without network and timers.
import type { OutgoingRecord, Producer, ProducerQueue, RecordSink } from "@moldau/client";
import type { Client } from "@moldau/admin-kit";
import { FakeAdmins } from "./fake-admins";
import { FakeClusterState } from "./fake-cluster-state";
import { FakeConsumer } from "./fake-consumer";
import { notFaked } from "./fake-errors";

export class FakeCluster extends FakeClusterState {
  private readonly admins = new FakeAdmins(this);

  client(): Client {
    return {
      createAdmin: () => this.admins.create(),
      createProducer: (options) => {
        this.producers.push(options);
        return {
          ...sending(async (record) => {
            this.produced.push(record);
            await this.onSend(record);
            return this.append(record);
          }),
          flush: () => Promise.resolve(),
          metrics: () => [],
          close: () => this.close(),
          sendAll: notFaked,
          [Symbol.asyncDispose]: () => this.close(),
        };
      },
      createTransactionalProducer: (options) => {
        this.producers.push(options);
        const open: OutgoingRecord[] = [];
        const end = (committed: boolean, records: OutgoingRecord[]): Promise<void> => {
          this.ended.push({ committed, records: records.length });
          if (committed) for (const record of records) this.append(record);
          return Promise.resolve();
        };
        return {
          initTransactions: () => Promise.resolve(),
          beginTransaction: () => Promise.resolve(),
          ...sending(async (record) => {
            this.produced.push(record);
            await this.onSend(record);
            open.push(record);
            return { partition: record.partition ?? 0, offset: -1 };
          }),
          sendOffsetsToTransaction: () => Promise.resolve(),
          commitTransaction: () => this.onCommit().then(() => end(true, open.splice(0))),
          abortTransaction: () => end(false, open.splice(0)),
          flush: () => Promise.resolve(),
          metrics: () => [],
          close: () => this.close(),
          sendAll: notFaked,
          transaction: notFaked,
          [Symbol.asyncDispose]: () => this.close(),
        };
      },
      createShareConsumer: () => {
        throw new Error("the fake cluster has no share groups");
      },
      createConsumer: (options) => new FakeConsumer(this, options.groupId, options.offsetReset, options.onAssigned),
      examineConnections: ({ bootstrap }) =>
        Promise.resolve(bootstrap.map((address) => ({ address, error: null, ...this.connection }))),
    };
  }
}

/** The commands send no lists. */
function sending(send: RecordSink["send"]): Pick<Producer, "send"> & ProducerQueue {
  return {
    send: send as Producer["send"],
    enqueue: (record, listener) =>
      void send(record as OutgoingRecord).then(
        (at) => listener.onAcknowledged(at, record.topic),
        (error: Error) => listener.onFailed(error, record.topic),
      ),
    guard: notFaked,
    identifyWith: notFaked,
    pendingBytes: 0,
    partitionCount: notFaked,
  };
}
