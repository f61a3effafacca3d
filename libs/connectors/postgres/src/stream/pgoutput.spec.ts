import { recordedMessages, recordedTransaction } from "../testing/recorded-transaction";
import { PgoutputDecoder, type RowChange } from "./pgoutput";

describe("PgoutputDecoder", () => {
  it("decodes a transaction of a real server", () => {
    expect(recordedTransaction()).toMatchObject([
      { kind: "BEGIN", txId: 726, commitLsn: 0x152ae78, timeMicros: 946_684_800e6 + 0x3069552d5d477 },
      { kind: "INSERT", ordinal: 1, after: ["1", "Ž", "5"], relation: { name: "t", replicaIdentity: "default" } },
      { kind: "INSERT", ordinal: 2, after: ["2", null, "6"] },
      { kind: "UPDATE", ordinal: 1, before: undefined, after: ["9", undefined, "1"] },
      { kind: "MESSAGE", prefix: "audit", content: Buffer.from("hi") },
      { kind: "UPDATE", isKeyOnly: true, before: ["2", null, null], after: ["3", null, "6"] },
      { kind: "DELETE", before: ["1", null, null], after: undefined },
      { kind: "TRUNCATE", relations: [{ namespace: "public", name: "t" }] },
      { kind: "COMMIT", lsn: 0x152afe8 },
    ]);
  });

  it("names the partition that the server describes between a table and its change", () => {
    const [table, insert] = [recordedMessages[1]!.bytes, recordedMessages[2]!.bytes];
    const other = Buffer.from(table);
    other.writeUInt32BE(7, 1);
    const partitionsIn = (...messages: Buffer[]) => {
      const decoder = new PgoutputDecoder();
      return messages
        .flatMap((bytes) => (decoder.decode(bytes, 0, 1) as RowChange | undefined) ?? [])
        .map(({ partition }) => partition?.oid);
    };
    expect(partitionsIn(table, other, insert, insert)).toEqual([7, undefined]);
    expect(partitionsIn(other, table, insert)).toEqual([undefined]);
    expect(partitionsIn(table, insert, other, insert)).toEqual([undefined, undefined]);
  });

  it("rejects every truncated message", () => {
    const decoder = new PgoutputDecoder();
    // The time at the end of the commit is not read.
    for (const { bytes, lsn } of recordedMessages.slice(0, -1)) {
      for (let length = 0; length < bytes.length; length++) {
        expect(() => decoder.decode(bytes.subarray(0, length), 0, lsn)).toThrow(/truncated/);
      }
      decoder.decode(bytes, 0, lsn);
    }
  });

  it("rejects a change of a table that was not described", () => {
    expect(() => new PgoutputDecoder().decode(recordedMessages[2]!.bytes, 0, 1)).toThrow(/without describing/);
  });
});
