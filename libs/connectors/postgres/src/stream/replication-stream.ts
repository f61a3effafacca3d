// The streaming replication protocol (PostgreSQL's manual, "Streaming Replication Protocol").
import { timerMs } from "@moldau/base";
import type { Context } from "@moldau/connect";
import type { PostgresConfig } from "../config";
import { Connection } from "../connection/connection";
import { CopyStream } from "../connection/copy-stream";
import { missingPublication } from "../connection/remedies";
import { identifier, literal } from "../connection/sql";
import { formatLsn, type Lsn, readLsn } from "../lsn";
import { EPOCH_MICROS, PgoutputDecoder, type WalMessage } from "./pgoutput";

const XLOG_DATA = 0x77;
const XLOG_HEADER_BYTES = 25;
const KEEPALIVE = 0x6b;
/** The byte of a keepalive that is 1 if the server requests a reply. */
const REPLY_REQUESTED_AT = 17;

/** Each status update requests a response. A server that is busy decoding responds within `wal_sender_timeout`. */
const SILENCE_MS_MAX = 180_000;

/** Receives the changes of a slot. It keeps the connection alive while the reader is paused. */
export class ReplicationStream {
  /** The server skips the transactions that committed before `lsn`. */
  static async open(context: Context<PostgresConfig>, lsn: Lsn): Promise<ReplicationStream> {
    const connection = await Connection.open(context, "replication");
    try {
      const [setting] = await connection.query<{ ms: number }>(
        "SELECT setting::int AS ms FROM pg_settings WHERE name = 'wal_sender_timeout'",
      );
      return new ReplicationStream(connection, context, { lsn, serverTimeoutMs: setting!.ms });
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  private readonly decoder = new PgoutputDecoder();
  private readonly copy: CopyStream<WalMessage>;
  private readonly timer: NodeJS.Timeout;
  private receivedLsn = 0;
  private confirmedLsn = 0;
  private silentIntervals = 0;

  private constructor(
    private readonly connection: Connection,
    { config, log }: Context<PostgresConfig>,
    { lsn, serverTimeoutMs }: { lsn: Lsn; serverTimeoutMs: number },
  ) {
    const publication = literal(identifier(config["publication.name"]));
    const options = `proto_version '1', publication_names ${publication}, messages 'true'`;
    const command = `START_REPLICATION SLOT ${identifier(config["slot.name"])} LOGICAL ${formatLsn(lsn)} (${options})`;
    this.copy = connection.client.query(new CopyStream(command, (message) => this.receive(message)));

    connection.client.on("notice", ({ message, routine }) => {
      // Where earlier versions raise an error, PostgreSQL 18 warns and skips the changes.
      if (routine === "LoadPublications")
        this.copy.fail(missingPublication(`PostgreSQL would skip changes: ${message}.`));
      else log.warn(`PostgreSQL warns: ${message}.`);
    });
    const intervalMs = Math.min(
      config["status.update.interval.ms"],
      config["heartbeat.interval.ms"] || Infinity,
      serverTimeoutMs / 3 || Infinity,
    );
    const silenceMsMax = Math.max(SILENCE_MS_MAX, 2 * serverTimeoutMs, 3 * intervalMs);
    this.timer = setInterval(() => {
      this.silentIntervals = this.copy.isPaused ? 0 : this.silentIntervals + 1;
      if (this.silentIntervals * intervalMs > silenceMsMax) {
        this.copy.fail(new Error(`PostgreSQL has not responded for ${silenceMsMax / 1000} s.`));
      }
      this.requestKeepalive();
    }, timerMs(intervalMs));
  }

  /** Waits for messages, and returns a batch of those that have arrived. */
  async next(): Promise<WalMessage[]> {
    const messages = await this.copy.next();
    if (messages === undefined)
      throw new Error("The connection to PostgreSQL has ended, because the server is shutting down.");
    return messages;
  }

  requestKeepalive(): void {
    this.sendStatus(this.confirmedLsn, { requestsResponse: true });
  }

  /** Allows the server to delete the WAL before `lsn`. */
  confirm(lsn: Lsn): void {
    if (lsn <= this.confirmedLsn) return;
    this.confirmedLsn = lsn;
    this.sendStatus(lsn);
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.connection.close();
  }

  private receive(message: Buffer): WalMessage | undefined {
    this.silentIntervals = 0;
    const lsn = readLsn(message, 1);
    if (message[0] === XLOG_DATA) return this.decoder.decode(message, XLOG_HEADER_BYTES, lsn);
    if (message[0] !== KEEPALIVE)
      throw new Error(`The server sent a replication message of the unknown type ${message[0]}.`);
    this.receivedLsn = lsn;
    // A server that is shutting down waits until the flush position reaches its own. Without a flush position, it
    // compares the write position instead (WalSndDone), so it need not wait for the next commit of offsets.
    if (message[REPLY_REQUESTED_AT] === 1) this.sendStatus(0);
    return { kind: "KEEPALIVE", lsn };
  }

  /**
   * Sends a standby status update: "r", the written, flushed and applied positions, the time, and a byte that requests a
   * response.
   */
  private sendStatus(flushLsn: Lsn, { requestsResponse = false } = {}): void {
    const status = Buffer.alloc(34);
    status.write("r");
    const fields = [Math.max(this.receivedLsn, flushLsn), flushLsn, flushLsn, Date.now() * 1000 - EPOCH_MICROS];
    fields.forEach((field, index) => status.writeBigInt64BE(BigInt(field), 1 + 8 * index));
    status[33] = Number(requestsResponse);
    this.copy.send(status);
  }
}
