import { Writer, writeConsumerProtocolSubscription } from "@moldau/protocol";
import * as fc from "fast-check";
import { subscribedTopics } from "./subscribed-topics";
import { bytesOf } from "./testing/words";

describe("subscribedTopics", () => {
  it("has the topics of all members", () => {
    const topics = subscribedTopics("consumer", [bytesOf("topics(a,b)"), bytesOf("topics(b,žluť)")]);
    expect([...(topics ?? [])]).toEqual(["a", "b", "žluť"]);
  });

  it("is unknown for other protocol types", () => {
    expect(subscribedTopics("connect", [bytesOf("topics(a)")])).toBeUndefined();
  });

  it("is empty for a group without members", () => {
    expect(subscribedTopics("consumer", [])?.size).toBe(0);
  });

  it("is unknown above the size limit, which counts equal lists only once", () => {
    const subscription = (prefix: string): Uint8Array => {
      const writer = new Writer();
      const topics = Array.from({ length: 50_000 }, (_, i) => `${prefix}-${i}`);
      writer.int16(1);
      writeConsumerProtocolSubscription(writer, { topics }, 1);
      return writer.toBytes();
    };
    const [some, others] = [subscription("orders"), subscription("payments")];
    expect(subscribedTopics("consumer", [some, some, some])?.size).toBe(50_000);
    expect(subscribedTopics("consumer", [some, others])).toBeUndefined();
  });

  it("is unknown for truncated bytes, and never throws", async () => {
    const whole = bytesOf("topics(orders)");
    for (let length = 0; length < 14; length++) {
      expect(subscribedTopics("consumer", [whole.subarray(0, length)])).toBeUndefined();
    }
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        subscribedTopics("consumer", [bytes]);
      }),
    );
  });
});
