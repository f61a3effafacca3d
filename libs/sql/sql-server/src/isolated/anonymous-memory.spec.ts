import { anonymousBytes } from "./anonymous-memory";

const MIB = 2 ** 20;

it("does not count the mapped pages of files", () => {
  const status = "VmRSS:\t 9001000 kB\nRssAnon:\t    1000 kB\nRssFile:\t 9000000 kB\n";
  expect(anonymousBytes(() => status)).toBe(1000 * 1024);
});

it.each([
  ["on this system", undefined],
  [
    "on a system without /proc",
    (): never => {
      throw new Error("ENOENT");
    },
  ],
])("counts buffers %s", (_name, readStatus) => {
  const buffer = Buffer.alloc(256 * MIB, 1);
  expect(anonymousBytes(readStatus)).toBeGreaterThan(buffer.length);
});
