import { setImmediate as nextTurn } from "node:timers/promises";
import { codecs, FrameKind } from "@moldau/contracts";
import * as fc from "fast-check";
import { bytesOf } from "../testing/pipe-pair";
import { Bundler } from "./bundles";
import { HEAD_BYTES, LARGE_BYTES } from "./message-assembler";
import { controlFrame } from "./pipe";

function sent(lengths: readonly number[], peerFrameBytesMax?: number) {
  const messages: Uint8Array[] = [];
  const copied: number[] = [];
  const bundler = new Bundler((frame, done) => {
    messages.push(bytesOf(frame));
    done?.();
  });
  if (peerFrameBytesMax !== undefined) bundler.enable(peerFrameBytesMax);
  lengths.forEach((length, correlationId) => {
    const frame = controlFrame(FrameKind.FRAME_KIND_ERROR, { correlationId, error: "x".repeat(length) });
    bundler.send(frame, () => copied.push(correlationId));
  });
  bundler.flush();
  return { messages, copied };
}

it("joins small frames only for a peer that understands it", () => {
  expect(sent([1, 2, 3], 1 << 20).messages).toHaveLength(1);
  expect(sent([1, 2, 3]).messages).toHaveLength(3);
});

it("keeps the order, the peer's limit, and bundles out of pooled memory", async () => {
  const lengths = fc.array(fc.nat(13_000), { maxLength: 60, size: "max" });
  await fc.assert(
    fc.property(lengths, fc.integer({ min: 13_100, max: 100_000 }), (all, limit) => {
      const { messages, copied } = sent(all, limit);
      const frames = messages.map(codecs.Frame.decode).flatMap((frame) => {
        return frame.kind === FrameKind.FRAME_KIND_BUNDLE ? frame.frames.map(codecs.Frame.decode) : [frame];
      });
      expect(frames.map(({ error }) => error.length)).toEqual(all);
      expect(copied).toEqual([...all.keys()]);
      expect(messages.every(({ length }) => length <= limit && HEAD_BYTES + length < LARGE_BYTES)).toBe(true);
    }),
  );
});

it("sends the frames of one callback and of its promises as one message", async () => {
  const write = jest.fn();
  const bundler = new Bundler(write);
  bundler.enable(1 << 20);
  const ping = () => bundler.send(controlFrame(FrameKind.FRAME_KIND_PING, {}));
  await Promise.resolve().then(ping).then(ping);
  await nextTurn();
  expect(write).toHaveBeenCalledTimes(1);
});
