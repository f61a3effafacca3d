// The commits that the files in lmdb/testdata hold. Release 0.7 wrote them, so a change here needs new files.
import { SeededRandom } from "@moldau/base";

export type Commit = [store: "logged" | "unlogged", key: string, value: string | null][];

const LONG = "k".repeat(1023);
/** LMDB stored the keys beyond 1,024 bytes by their hashes. */
const SPECIAL_KEYS = ["", "\0", "\xff\0\x80", `${LONG}a`, `${LONG}ab`, `${LONG}aa`, `${LONG}a\0`, LONG.repeat(6)];

/** The last commit is large, so it went through the journal. Wide keys make a tree of three levels, and large values overflow pages. */
export function lmdbCommits(): Commit[] {
  const random = new SeededRandom(1);
  const randomKey = (): string => String(random.below(500)).padEnd(random.chance(0.2) ? 900 : 0, "w");
  return [200, 200, 100, 700].map((size, number): Commit => [
    ...SPECIAL_KEYS.map((key, index): Commit[0] => ["unlogged", key, `${number}`.repeat(index * 1000)]),
    ...Array.from({ length: size }, (): Commit[0] => [
      random.chance(0.3) ? "logged" : "unlogged",
      randomKey(),
      random.chance(0.2) ? null : `${number}\xff`.repeat(random.chance(0.01) ? 9000 : random.below(5)),
    ]),
  ]);
}
