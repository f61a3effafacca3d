import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TransactionCoreTranscript } from "./testing/transaction-core-transcript";

// The transcripts document the behaviour of a transactional producer. After an intended change run
// UPDATE_TRANSCRIPTS=1 npx jest libs/sdk/client, and review the difference.
const folder = join(__dirname, "../../testdata/transactional-producer");

it.each(readdirSync(folder))("behaves as in testdata/transactional-producer/%s", (name) => {
  const path = join(folder, name);
  const wanted = readFileSync(path, "utf8");
  const got = TransactionCoreTranscript.run(wanted);
  if (process.env["UPDATE_TRANSCRIPTS"]) writeFileSync(path, got);
  else expect(got).toBe(wanted);
});
