// Reads the topic and the three targets, without the code of any connector or converter.
import { createConsumer } from "@moldau/client";
import { AwsClient } from "aws4fetch";
import { until } from "../../../support/cluster";
import { type Account, LAST_ID, type Rows, rowsOf } from "./accounts";
import { PARTITIONS, TOPIC } from "./connectors";
import { EventLog, type Operation } from "./event-log";
import type { Servers } from "./servers";

const PAYLOAD = ',"payload":';
/** The source's last transaction may be visible in one partition before it is in another. */
const QUIET_MS = 1_000;

export const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition }));

/** JsonConverter writes the unscaled value of a decimal in two's complement and Base64. */
function balanceOf(base64: string): number {
  const bytes = Buffer.from(base64, "base64");
  return bytes.readIntBE(0, bytes.length) / 100;
}

/** The committed events up to the last row, and the offset after the last record of each partition. */
export async function readTopic({ cluster }: Servers, timeoutMs: number): Promise<{ log: EventLog; ends: number[] }> {
  const consumer = createConsumer({ bootstrap: cluster.bootstrap, isolation: "read_committed" });
  const log = new EventLog();
  const ends = partitions.map(() => 0);
  const poll = async (): Promise<boolean> => {
    const isComplete = log.rows.has(LAST_ID);
    const records = await consumer.poll(QUIET_MS, 10_000);
    for (const { partition, offset, value } of records) {
      ends[partition] = offset + 1;
      if (value === null) continue;
      const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
      const payload = bytes.toString("utf8", bytes.lastIndexOf(PAYLOAD) + PAYLOAD.length, bytes.length - 1);
      const { op, before, after } = JSON.parse(payload) as { op: Operation; before: Account; after: Account | null };
      log.apply(op, after ? { ...after, balance: balanceOf(after.balance as string) } : before);
    }
    return isComplete && records.length === 0;
  };
  try {
    await consumer.assign(partitions.map((each) => ({ ...each, offset: "earliest" })));
    await until("the topic has the last row", poll, { intervalMs: 0, timeoutMs });
    return { log, ends };
  } finally {
    await consumer.close();
  }
}

export async function readMysql({ mysql }: Servers): Promise<Rows> {
  const time = "CONCAT(REPLACE(changed_at, ' ', 'T'), 'Z') AS changed_at";
  return rowsOf(await mysql.query<Account>(`SELECT id, version, owner, note, balance, active, ${time} FROM accounts`));
}

export async function readSearch({ search }: Servers): Promise<Rows> {
  const documents = await search.documents<Account>(TOPIC);
  for (const [id, account] of documents) {
    if (id !== String(account.id)) throw new Error(`The document ${id} holds row ${account.id}.`);
  }
  return rowsOf([...documents.values()].map((account) => ({ ...account, note: account.note ?? null })));
}

/** The bucket holds every event. S3 lists names in order, and a name ends with its partition and first offset. */
export async function readBucket({ minio }: Servers): Promise<EventLog> {
  const { accessKeyId, secretAccessKey, url, bucket } = minio;
  const client = new AwsClient({ accessKeyId, secretAccessKey, service: "s3", region: "us-east-1" });
  const get = async (path: string): Promise<string> => {
    const response = await client.fetch(`${url}/${bucket}${path}`);
    if (response.ok) return response.text();
    throw new Error(`GET ${path} returned ${response.status}: ${await response.text()}`);
  };
  const log = new EventLog();
  for (let last = ""; ;) {
    const page = await get(`?list-type=2&prefix=topics/${TOPIC}/&start-after=${encodeURIComponent(last)}`);
    const names = Array.from(page.matchAll(/<Key>([^<]+)</g), (match) => match[1]!);
    if (names.length === 0) return log;
    for (last of names) {
      const file = await get(`/${last.split("/").map(encodeURIComponent).join("/")}`);
      for (const line of file.trimEnd().split("\n")) {
        const event = JSON.parse(line) as Account & { __op: Operation };
        log.apply(event.__op, event);
      }
    }
  }
}
