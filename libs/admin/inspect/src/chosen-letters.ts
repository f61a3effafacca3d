// A redrive sends dead letters back to their topics. These functions find the letters for a redrive of only some of them, which
// are chosen by job id or by offset.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, TopicDescription } from "@moldau/client";
import { JOB_ID_HEADER } from "@moldau/extensions";
import { deadLetterOrigin } from "./dead-letter";
import { pendingRanges, RedriveError } from "./redrive-progress";
import { recordsIn } from "./redrive-recovery";

const MISSING_LISTED = 10;

export interface LetterPlace {
  readonly partition: number;
  readonly offset: number;
}

/** For each id, the newest letter that has not been sent back. A job that has failed twice must not run twice. */
export async function lettersOfJobs(
  admin: Admin,
  topic: TopicDescription,
  { groupId, jobIds }: { groupId: string | undefined; jobIds: readonly (string | number)[] },
): Promise<LetterPlace[]> {
  const wanted = new Set(jobIds.map(String));
  const found = new Map<string, LetterPlace & { timestampMs: number }>();
  for (const range of await pendingRanges(admin, topic, groupId)) {
    for await (const letter of recordsIn(admin, { topic: topic.name, ...range }, "read_committed")) {
      const { partition, offset, timestampMs, headers } = letter;
      const id = Buffer.from(headers.findLast(({ name }) => name === JOB_ID_HEADER)?.value ?? []).toString();
      const isOfAnotherGroup = groupId !== undefined && deadLetterOrigin(letter)?.groupId !== groupId;
      if (!wanted.has(id) || range.sent.has(offset) || isOfAnotherGroup) continue;
      if (timestampMs >= (found.get(id)?.timestampMs ?? -Infinity)) found.set(id, { partition, offset, timestampMs });
    }
  }
  const missing = [...wanted.difference(found)].slice(0, MISSING_LISTED);
  if (missing.length === 0) return [...found.values()].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
  throw new RedriveError(`nothing was sent, because ${topic.name} has no failed job with the id ${missing.join(", ")}`);
}

export async function singleLetters(
  admin: Admin,
  { name, partitions }: TopicDescription,
  only: readonly LetterPlace[],
): Promise<LetterPlace[]> {
  const distinct = [...new Map(only.map((at) => [`${at.partition}:${at.offset}`, at])).values()];
  for (const { partition, offset } of distinct) {
    const missing = new RedriveError(`${name} has no record at offset ${offset} of partition ${partition}`);
    if (partitions[partition] === undefined) throw missing;
    const { records } = await admin
      .readRecords({ topic: name, partition, offset }, { bytesMax: 1, isolation: "read_committed" })
      .catch((error: unknown) => Promise.reject(hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE) ? missing : error));
    const [first] = records;
    if (first?.offset !== offset) throw missing;
  }
  return distinct;
}
