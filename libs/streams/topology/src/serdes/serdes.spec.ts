import { murmur3 } from "../bytes/murmur3";
import { change, changeSerde } from "./change";
import { bytesNow, deserializeNow, type Serde } from "./serde";
import { Serdes } from "./serdes";
import { windowed } from "./windowed";

const context = { topic: "t", isKey: false };
const hex = (bytes: Uint8Array | null) => Buffer.from(bytes!).toString("hex");

it.each<[string, Serde<unknown>, unknown]>([
  ["efbbbfc3bc", Serdes.string, "\ufeffü"],
  ["efbfbd", Serdes.string, "\ufffd"],
  ["7f800000", Serdes.float, Infinity],
  ["fffe", Serdes.short, -2],
  ["fffffffe", Serdes.int, -2],
  ["fffffffeffffffff", Serdes.long, -(2 ** 32) - 1],
  ["7fffffffffffffff", Serdes.bigint, 2n ** 63n - 1n],
  ["3fc00000", Serdes.float, 1.5],
  ["3ff8000000000000", Serdes.double, 1.5],
  ["01", Serdes.boolean, true],
  ["610000000000000005", Serdes.timeWindowed(Serdes.string, 4), windowed("a", 5, 9)],
  ["6100000000000000090000000000000005", Serdes.sessionWindowed(Serdes.string), windowed("a", 5, 9)],
  ["02616202", changeSerde(Serdes.string), change("a", "b")],
  ["6200", changeSerde(Serdes.string), change(null, "b")],
])("writes and reads %s", (bytes, serde, value) => {
  expect(hex(bytesNow(serde, value, context))).toBe(bytes);
  expect(deserializeNow(serde, Buffer.from(bytes, "hex"), context)).toEqual(value);
});

it("rejects what it cannot keep", () => {
  expect(() => bytesNow(Serdes.int, 2 ** 31, context)).toThrow("integers of 32 bits");
  expect(() => bytesNow(Serdes.string, undefined as never, context)).toThrow("use null");
  expect(() => bytesNow(Serdes.float, 1e40, context)).toThrow("range of 32 bits");
  expect(() => deserializeNow(Serdes.string, Buffer.from("Müller", "latin1"), context)).toThrow("reads UTF-8");
  expect(() => deserializeNow(Serdes.long, Buffer.alloc(8, 0x7f), context)).toThrow("use Serdes.bigint");
});

it("computes MurmurHash3", () => {
  const text = Buffer.from("The quick brown fox jumps over the lazy dog");
  expect(hex(murmur3(text, 0n))).toBe("e34bbc7bbc071b6c7a433ca9c49a9347");
});
