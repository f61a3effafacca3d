import { splitTransactionsNote } from "./split-transactions";

const isoTime = (ms: number) => new Date(ms).toISOString();
const debits = { name: "debits", partitions: 1, completeMs: 9000, keepsOffsets: false };
const credits = { ...debits, name: "credits", completeMs: 4000 };

it("names the topics, and the time until which all of them are complete", () => {
  expect(splitTransactionsNote([debits, credits], isoTime)).toBe(
    "Transactions after 1970-01-01T00:00:04.000Z may be restored in only some partitions of debits, credits.",
  );
});

it("reports nothing for one partition, or after a complete upload", () => {
  expect(splitTransactionsNote([debits], isoTime)).toBeUndefined();
  expect(splitTransactionsNote([{ ...debits, partitions: 3, keepsOffsets: true }], isoTime)).toBeUndefined();
});
