import { Reader, readStreamsGroupHeartbeatRequest, Writer, writeStreamsGroupHeartbeatRequest } from "./index";

// Source: DefaultStateUpdater.updateTaskEndOffsetSumSnapshot, StateDirectory.sumOfChangelogOffsets.
it.each(["taskOffsets", "taskEndOffsets"] as const)("a streams heartbeat takes Long.MAX_VALUE in %s", (field) => {
  const hexWith = (offset: number) => {
    const writer = new Writer();
    writeStreamsGroupHeartbeatRequest(writer, { [field]: [{ subtopologyId: "0", partition: 1, offset }] }, 1);
    return Buffer.from(writer.toBytes()).toString("hex");
  };
  const sent = hexWith(0xabcdef).replace("0000000000abcdef", "7fffffffffffffff");
  const { offset } = readStreamsGroupHeartbeatRequest(new Reader(Buffer.from(sent, "hex")), 1)[field]![0]!;
  expect(offset).toBe(Number.MAX_SAFE_INTEGER);
  expect(hexWith(offset)).toBe(sent);
});
