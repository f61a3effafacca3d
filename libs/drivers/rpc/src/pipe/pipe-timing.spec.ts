import { AppendRequest, BrokerDefinition, codecs, FrameKind } from "@moldau/contracts";
import { methodsOf } from "../method";
import { type CallContext, noContext } from "../service";
import { bytesOf } from "../testing/pipe-pair";
import { Bundler } from "./bundles";
import { controlFrame } from "./pipe";
import { PipeCaller, type PipeEvents } from "./pipe-caller";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** An open pipe whose peer never responds. `messages` has the correlation ids in each gRPC message. */
function openPipe() {
  const messages: number[][] = [];
  const bundler = new Bundler((message) => {
    const { frames } = codecs.Frame.decode(bytesOf(message));
    messages.push(frames.map((frame) => codecs.Frame.decode(frame).correlationId));
  });
  bundler.enable(1 << 20);
  let events!: PipeEvents;
  const caller = new PipeCaller({
    peer: "Broker",
    open(given) {
      events = given;
      return { send: bundler.send, close: () => undefined };
    },
  });
  const method = methodsOf(BrokerDefinition).find(({ key }) => key === "append")!;
  const failed = jest.fn();
  const append = (context: Partial<CallContext>) =>
    void caller.call(method, AppendRequest.decode(new Uint8Array(0)), { ...noContext, ...context }).catch(failed);
  append({});
  events.receive(bytesOf(controlFrame(FrameKind.FRAME_KIND_HELLO, { creditBytes: 1 << 20 })));
  jest.advanceTimersByTime(1);
  messages.length = 0;
  return { caller, append, messages, failed };
}

it("lingering calls share a message until the first one's time is up, or a call cannot wait", () => {
  const { append, messages } = openPipe();
  for (const lingerMs of [5, 5, 5, 5, 0]) {
    append({ lingerMs });
    jest.advanceTimersByTime(2);
  }
  expect(messages).toEqual([
    [2, 3, 4],
    [5, 6],
  ]);
  expect(jest.getTimerCount()).toBe(0);
});

it("many calls do not linger", () => {
  const { append, messages } = openPipe();
  for (let i = 0; i < 40; i++) append({ lingerMs: 5 });
  jest.advanceTimersByTime(1);
  expect(messages.map(({ length }) => length)).toEqual([40]);
});

it("a long deadline ends a call at the next tick", async () => {
  const { caller, append, failed } = openPipe();
  append({ deadlineMs: 30_000 });
  for (const ms of [29_999, 1]) {
    expect(failed).not.toHaveBeenCalled();
    jest.advanceTimersByTime(ms);
    caller.tick("data");
    await Promise.resolve();
  }
  expect(failed.mock.calls).toMatchObject([
    [{ message: "Broker: no response to append within 30000 ms", mayHaveBeenSent: true }],
  ]);
});
