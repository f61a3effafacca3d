import type { Admin, IncomingRecord } from "@moldau/client";

const options = { bytesMax: 1024 * 1024, isolation: "read_committed" } as const;

/** All committed records of a topic, up to its current end. */
export async function readCommitted(admin: Admin, topic: string): Promise<IncomingRecord[]> {
  const [described] = await admin.describeTopics([topic]);
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }));
  const ends = await admin.listOffsets(partitions, "latest", options);
  const all: IncomingRecord[] = [];
  for (const at of partitions) {
    for (let offset = 0; offset < ends.get(`${topic}-${at.partition}`)!;) {
      const { records, nextOffset } = await admin.readRecords({ ...at, offset }, options);
      for (const record of records) all.push(record);
      offset = nextOffset;
    }
  }
  return all;
}
