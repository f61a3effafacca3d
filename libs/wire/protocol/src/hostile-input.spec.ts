// Cases that the fuzzer in tools/verify/fuzz does not create: unknown versions, and the reader's own checks by name.
import { ProtocolError } from "./protocol-error";
import { Reader } from "./reader";
import { codecOf, messages, versionsOf } from "./testing/table";
import { Writer } from "./writer";

const cases = messages.map((message) => [message.name, message] as const);

it.each(cases)("%s in an unknown version", (name, message) => {
  for (const version of [message.versions.from - 1, message.versions.to + 1]) {
    expect(() => codecOf(name).read(new Reader(new Uint8Array(100)), version)).toThrow(ProtocolError);
    expect(() => codecOf(name).write(new Writer(), {}, version)).toThrow(ProtocolError);
  }
});

it("refuses array lengths that the frame cannot hold before building anything", () => {
  const writer = new Writer();
  writer.int32(0x7fff_ffff);
  const reader = new Reader(writer.toBytes());
  expect(() => reader.arrayLength(1)).toThrow("array of 2147483647 does not fit in the 0 bytes left");
  const compact = new Writer();
  compact.uvarint(0xffff_ffff);
  expect(() => new Reader(compact.toBytes()).compactArrayLength(1)).toThrow("does not fit");
});

it("uses versions that exist", () => {
  expect(messages.flatMap(versionsOf).length).toBeGreaterThan(500);
});
