import {
  codecs,
  CoordinatorDefinition,
  frameAround,
  FrameKind,
  KafkaCall,
  type Frame,
  type KafkaAnswer,
} from "@moldau/contracts";
import * as fc from "fast-check";
import { quietPeriod, until } from "@moldau/e2e-support";
import { methodsOf, type Implementation, type Method } from "../method";
import { controlFrame, headOf } from "./pipe";
import { PipeResponder } from "./pipe-responder";
import { MessageTooLong, type CallContext } from "../service";
import { bytesOf, PipePair } from "../testing/pipe-pair";

const [handle] = methodsOf(CoordinatorDefinition) as [Method];
/** Two methods with the same messages, to tell their lanes apart. */
const bulk: Method = { ...handle, key: "bulk" };
const small: Method = { ...handle, key: "small" };
const methods = [bulk, small];
const context: CallContext = { traceparent: "", deadlineMs: 0, callerNodeId: -1 };

function call(bytes: number, id = 0): KafkaCall {
  return { ...KafkaCall.decode(new Uint8Array()), apiKey: id, body: new Uint8Array(bytes) };
}

/** An implementation whose answers the test gives. */
function manual(): {
  implementation: Implementation;
  asked: { id: number; context: CallContext; answer(bytes: number): void }[];
} {
  const asked: { id: number; context: CallContext; answer(bytes: number): void }[] = [];
  const ask = (request: unknown, callContext: CallContext): Promise<KafkaAnswer> => {
    const answer = Promise.withResolvers<KafkaAnswer>();
    asked.push({
      id: (request as KafkaCall).apiKey,
      context: callContext,
      answer: (bytes) => answer.resolve({ body: new Uint8Array(bytes) }),
    });
    return answer.promise;
  };
  return { implementation: { bulk: ask, small: ask }, asked };
}

const echo: Implementation = {
  bulk: (request) => Promise.resolve({ body: (request as KafkaCall).body }),
  small: (request) => Promise.resolve({ body: (request as KafkaCall).body }),
};

function outcome(promise: Promise<unknown>): { value?: unknown; error?: Error & { mayHaveBeenSent?: boolean } } {
  const result: ReturnType<typeof outcome> = {};
  promise.then(
    (value) => (result.value = value),
    (error: Error) => (result.error = error),
  );
  return result;
}

function kinds(frames: Frame[]): string[] {
  return frames.map((frame) => FrameKind[frame.kind]!.replace("FRAME_KIND_", ""));
}

it("says hello both ways before the first request leaves", async () => {
  const pair = new PipePair(methods, echo);
  const reply = outcome(pair.caller.call(small, call(3), context));
  expect(kinds(pair.there.waiting)).toEqual(["HELLO"]);
  expect(kinds(pair.back.waiting)).toEqual(["HELLO"]);
  await pair.settle();
  expect(reply.value).toMatchObject({ body: Buffer.alloc(3) });
});

it("supports the longest deadline that a caller can give, and passes it on", async () => {
  const { implementation, asked } = manual();
  const pair = new PipePair(methods, implementation);
  const longest = [2 ** 31 - 1, 2 ** 31 + 999, 2 ** 32, Infinity];
  const replies = longest.map((deadlineMs) => outcome(pair.caller.call(small, call(1), { ...context, deadlineMs })));
  await pair.settle();
  await quietPeriod(20);
  expect(replies.map(({ error }) => error)).toEqual(longest.map(() => undefined));
  expect(asked.map((one) => one.context.deadlineMs)).toEqual(longest.map(() => 2 ** 31 - 1));
  for (const one of asked) one.answer(1);
  await pair.settle();
  expect(replies.every(({ value }) => value !== undefined)).toBe(true);
});

afterEach(() => jest.useRealTimers());

describe("requests", () => {
  it("of one method stay within the peer's window, and continue in order as answers arrive", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 10_000 });
    for (let id = 0; id < 20; id++) outcome(pair.caller.call(bulk, call(4000, id), context));
    await pair.settle();
    expect(asked.map((one) => one.id)).toEqual([0, 1, 2]); // the third exceeds the window, so no further one is sent
    asked[1]!.answer(0);
    await pair.settle();
    expect(asked.map((one) => one.id)).toEqual([0, 1, 2, 3]);
    for (let i = 0; asked.length < 20 || i < 20; i++) {
      asked[i]!.answer(0);
      await pair.settle();
    }
    expect(asked.map((one) => one.id)).toEqual(Array.from({ length: 20 }, (_, id) => id));
  });

  it("of another method do not wait behind them", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 10_000 });
    for (let id = 0; id < 10; id++) outcome(pair.caller.call(bulk, call(9000, id), context));
    const read = outcome(pair.caller.call(small, call(10, 100), context));
    await pair.settle();
    asked.find((one) => one.id === 100)!.answer(1);
    await pair.settle();
    expect(read.value).toBeDefined();
  });

  it("longer than the window are sent alone", async () => {
    const pair = new PipePair(methods, echo, { requestWindowBytes: 1000, windowBytes: 1000 });
    const replies = [50_000, 10, 80_000].map((bytes) => outcome(pair.caller.call(bulk, call(bytes), context)));
    await pair.settle();
    expect(replies.map((reply) => (reply.value as KafkaAnswer).body.length)).toEqual([50_000, 10, 80_000]);
  });

  it("are refused, as not sent, when too many wait", async () => {
    const { implementation } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 1000, queueBytesMax: 50_000 });
    const calls = Array.from({ length: 20 }, (_, id) => outcome(pair.caller.call(bulk, call(10_000, id), context)));
    await pair.settle();
    const refused = calls.filter((one) => one.error !== undefined);
    expect(refused.length).toBe(16);
    expect(refused.every((one) => one.error!.name === "PeerUnavailable" && !one.error!.mayHaveBeenSent)).toBe(true);
  });

  it("whose message cannot be encoded fail alone", async () => {
    const pair = new PipePair(methods, echo);
    const broken = outcome(pair.caller.call(small, { ...call(1), clientId: undefined }, context));
    const fine = outcome(pair.caller.call(small, call(1), context));
    await pair.settle();
    expect(broken.error).toBeDefined();
    expect(fine.value).toBeDefined();
  });
});

describe("replies", () => {
  it("stay within the caller's window; meanwhile no further request is handled", async () => {
    const taken: number[] = [];
    const implementation: Implementation = {
      ...echo,
      bulk: (request) => {
        taken.push((request as KafkaCall).apiKey);
        return Promise.resolve({ body: new Uint8Array(9000) });
      },
    };
    // The caller accepts 20 kB in advance; the answerer stops reading requests at 30 kB of waiting replies, its window.
    const pair = new PipePair(methods, implementation, { windowBytes: 20_000, requestWindowBytes: 30_000 });
    const first = outcome(pair.caller.call(bulk, call(0, 0), context));
    await pair.settle();
    expect(first.value).toBeDefined();
    const rest = Array.from({ length: 60 }, (_, id) => outcome(pair.caller.call(bulk, call(0, id + 1), context)));
    // The network delivers requests, but holds back the answerer's frames.
    for (const request of pair.there.frames.splice(0)) {
      pair.there.deliver(request);
      await new Promise((resolve) => setImmediate(resolve));
    }
    const sentBytes = pair.back.frames.reduce((sum, frame) => sum + frame.length, 0);
    expect(sentBytes).toBeLessThan(30_000);
    expect(taken.length).toBeLessThan(12);
    await pair.settle();
    expect(rest.every((reply) => reply.value !== undefined)).toBe(true);
    expect(taken).toEqual(Array.from({ length: 61 }, (_, id) => id));
  });

  it("free their memory when they are sent, not while they wait for credit", async () => {
    const given: number[] = [];
    const implementation: Implementation = {
      ...echo,
      bulk: (request, asking) => {
        const { apiKey } = request as KafkaCall;
        const body = new Uint8Array(9000).fill(apiKey);
        asking.lend!(() => {
          body.fill(255);
          given.push(apiKey);
        });
        return Promise.resolve({ body });
      },
    };
    const pair = new PipePair(methods, implementation, { windowBytes: 20_000 });
    await outcome(pair.caller.call(small, call(0), context));
    await pair.settle();
    const replies = [1, 2, 3, 4, 5].map((id) => outcome(pair.caller.call(bulk, call(0, id), context)));
    pair.there.flush();
    await new Promise((resolve) => setImmediate(resolve));
    expect(given).toEqual([1, 2, 3]);
    await pair.settle();
    expect(given).toEqual([1, 2, 3, 4, 5]);
    replies.forEach(({ value }, i) => expect(value).toEqual({ body: Buffer.alloc(9000, i + 1) }));
  });

  it("free their memory once, also if the stream breaks before they are sent or ready", async () => {
    const given: number[] = [];
    let goOn = (): void => undefined;
    const late = new Promise<void>((resolve) => (goOn = resolve));
    const implementation: Implementation = {
      ...echo,
      bulk: async (request, asking) => {
        const { apiKey } = request as KafkaCall;
        asking.lend!(() => given.push(apiKey));
        if (apiKey === 6) await late;
        return { body: new Uint8Array(9000) };
      },
    };
    const pair = new PipePair(methods, implementation, { windowBytes: 20_000 });
    await outcome(pair.caller.call(small, call(0), context));
    await pair.settle();
    const replies = [1, 2, 3, 4, 5, 6].map((id) => outcome(pair.caller.call(bulk, call(0, id), context)));
    pair.there.flush();
    await new Promise((resolve) => setImmediate(resolve));
    pair.break("cut");
    goOn();
    await new Promise((resolve) => setImmediate(resolve));
    expect(given.sort()).toEqual([1, 2, 3, 4, 5, 6]);
    expect(replies.every(({ value }) => value === undefined)).toBe(true);
  });

  it("return credit for any mix of sizes, so that the pipe never stalls", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.boolean(), fc.nat(5000), fc.nat(20_000)), { minLength: 1, maxLength: 40 }),
        fc.integer({ min: 300, max: 8000 }),
        fc.integer({ min: 300, max: 8000 }),
        async (calls, windowBytes, requestWindowBytes) => {
          const answer = (request: unknown): Promise<KafkaAnswer> =>
            Promise.resolve({ body: new Uint8Array((request as KafkaCall).apiKey) });
          const pair = new PipePair(methods, { bulk: answer, small: answer }, { windowBytes, requestWindowBytes });
          const replies = calls.map(([isBulk, requestBytes, replyBytes]) =>
            outcome(pair.caller.call(isBulk ? bulk : small, call(requestBytes, replyBytes), context)),
          );
          await pair.settle();
          replies.forEach((reply, index) =>
            expect((reply.value as KafkaAnswer | undefined)?.body.length).toBe(calls[index]![2]),
          );
        },
      ),
      { numRuns: 60 },
    );
  });
});

describe("giving up", () => {
  it("removes a waiting call from the queue and cancels one that was sent", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 1000 });
    const [sentAbort, queuedAbort] = [new AbortController(), new AbortController()];
    const sent = outcome(pair.caller.call(bulk, call(5000, 1), { ...context, signal: sentAbort.signal }));
    const queued = outcome(pair.caller.call(bulk, call(5000, 2), { ...context, signal: queuedAbort.signal }));
    const next = outcome(pair.caller.call(bulk, call(5000, 3), context));
    await pair.settle();
    queuedAbort.abort(new Error("not needed"));
    sentAbort.abort(new Error("not needed either"));
    await pair.settle();
    expect([sent.error?.message, queued.error?.message]).toEqual(["not needed either", "not needed"]);
    expect(asked[0]!.context.signal!.aborted).toBe(true);
    // The cancelled one uses the window until the implementation has finished.
    expect(asked.map((one) => one.id)).toEqual([1]);
    asked[0]!.answer(100);
    await pair.settle();
    expect(asked.map((one) => one.id)).toEqual([1, 3]);
    asked[1]!.answer(7);
    await pair.settle();
    expect((next.value as KafkaAnswer).body.length).toBe(7);
  });

  it("reports at the deadline whether the request may have been sent", async () => {
    jest.useFakeTimers({ doNotFake: ["setImmediate", "nextTick", "queueMicrotask"] });
    const { implementation } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 1000 });
    const deadline = { ...context, deadlineMs: 40 };
    const sent = outcome(pair.caller.call(bulk, call(5000, 1), deadline));
    const queued = outcome(pair.caller.call(bulk, call(5000, 2), deadline));
    await pair.settle();
    await jest.advanceTimersByTimeAsync(80);
    expect([sent.error?.mayHaveBeenSent, queued.error?.mayHaveBeenSent]).toEqual([true, false]);
  });

  it("an aborted signal sends nothing", async () => {
    const pair = new PipePair(methods, echo);
    const signal = AbortSignal.abort(new Error("over"));
    await expect(pair.caller.call(small, call(1), { ...context, signal })).rejects.toThrow("over");
    expect(pair.opened).toBe(0);
  });
});

describe("a broken stream", () => {
  it("fails sent calls as possibly sent, the others as not sent, and opens again with the next call", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { requestWindowBytes: 1000 });
    const sent = outcome(pair.caller.call(bulk, call(5000, 1), context));
    const queued = outcome(pair.caller.call(bulk, call(5000, 2), context));
    await pair.settle();
    pair.break("connection reset");
    await pair.settle();
    expect([sent.error?.mayHaveBeenSent, queued.error?.mayHaveBeenSent]).toEqual([true, false]);
    expect(sent.error?.message).toBe("Test at nowhere: connection reset");
    expect(asked[0]!.context.signal!.aborted).toBe(true);
    asked[0]!.answer(1); // its call has failed already
    const again = outcome(pair.caller.call(bulk, call(10, 3), context));
    await pair.settle();
    asked[1]!.answer(1);
    await pair.settle();
    expect(again.value).toBeDefined();
    expect(pair.opened).toBe(2);
  });

  it("that breaks before the HELLO makes calls wait, longer each time", async () => {
    const pair = new PipePair(methods, echo);
    for (let attempt = 1; attempt <= 4; attempt++) {
      const refused = outcome(pair.caller.call(small, call(1), context));
      await until("the next attempt", () => pair.opened >= attempt);
      expect(pair.opened).toBe(attempt);
      pair.break("refused");
      await new Promise((resolve) => setImmediate(resolve));
      expect(refused.error?.mayHaveBeenSent).toBe(false);
    }
    pair.caller.close();
  });

  it("a drained peer accepts nothing new and answers the calls in progress", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation);
    const underWay = outcome(pair.caller.call(small, call(1, 1), context));
    await pair.settle();
    let drained = false;
    void pair.answerer.drain().then(() => (drained = true));
    await pair.settle();
    const late = outcome(pair.caller.call(small, call(1, 2), context));
    await pair.settle();
    expect([asked.length, drained]).toEqual([1, false]);
    asked[0]!.answer(1);
    await pair.settle();
    expect(drained).toBe(true);
    expect(underWay.value).toBeDefined();
    pair.break("ended");
    await pair.settle();
    expect(late.error?.mayHaveBeenSent).toBe(false);
  });
});

describe("silence", () => {
  function ticks(pair: PipePair, count: number): void {
    for (let i = 0; i < count; i++) pair.caller.tick();
  }
  /** An open pipe with a call in progress, and the states that its caller reported. */
  async function opened(options: { failAfterTicks?: number } = {}) {
    const states: string[] = [];
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { ...options, onState: (state) => states.push(state) });
    const reply = outcome(pair.caller.call(small, call(1, 1), context));
    await pair.settle();
    return { pair, states, asked, reply };
  }

  it("does not occur on an idle pipe: the server's pings are enough, also if one is a tick late", async () => {
    const { pair, states } = await opened({ failAfterTicks: 6 });
    for (const hasPing of [false, true, false, false, true, true, false, true]) {
      pair.caller.tick(hasPing ? "pings" : "nothing");
      expect(pair.answerer.tick(hasPing)).toBe(false);
    }
    expect(pair.there.waiting).toEqual([]);
    expect(states).toEqual(["connected"]);
  });

  it.each([
    ["the server's pings do not arrive", "nothing", 10],
    ["the server's pings wait behind a long answer", "data", 20],
  ] as const)("is prevented by the caller's pings if %s", async (_, arrived, expected) => {
    const { pair, reply } = await opened({ failAfterTicks: 6 });
    let pings = 0;
    for (let i = 0; i < 40; i++) {
      pair.caller.tick(arrived);
      pings += kinds(pair.there.waiting).filter((kind) => kind === "PING").length;
      await pair.settle();
    }
    expect(pings).toBe(expected);
    expect(reply.error).toBeUndefined();
  });

  it("needs no pings while calls and answers are exchanged", async () => {
    const { pair } = await opened();
    for (let i = 0; i < 20; i++) {
      ticks(pair, 1);
      expect(kinds(pair.there.waiting)).not.toContain("PING");
      const exchange = outcome(pair.caller.call(bulk, { ...call(1, 2), correlationId: i } as KafkaCall, context));
      await pair.settle();
      pair.back.deliver(bytesOf(codecs.Frame.prepare({ ...frame(), kind: FrameKind.FRAME_KIND_PONG })));
      void exchange;
    }
  });

  it("of the answerer fails current and new calls until something arrives", async () => {
    const { pair, states, reply, asked } = await opened({ failAfterTicks: 6 });
    pair.there.deliver = () => undefined; // it handles nothing
    ticks(pair, 4);
    expect(states).toEqual(["connected", "silent"]);
    await pair.settle();
    expect(reply.error).toBeUndefined();
    ticks(pair, 2);
    const late = outcome(pair.caller.call(small, call(1, 2), context));
    await pair.settle();
    expect(reply.error).toMatchObject({ name: "PeerUnavailable", mayHaveBeenSent: true });
    expect(reply.error!.message).toContain("silent for 1.5 s");
    expect(late.error).toMatchObject({ name: "PeerUnavailable", mayHaveBeenSent: false });

    pair.back.deliver(bytesOf(codecs.Frame.prepare({ ...frame(), kind: FrameKind.FRAME_KIND_PONG })));
    pair.there.deliver = (bytes) => pair.answerer.receive(bytes);
    expect(states).toEqual(["connected", "silent", "connected"]);
    const again = outcome(pair.caller.call(small, call(1, 3), context));
    await pair.settle();
    asked.at(-1)!.answer(1);
    await pair.settle();
    expect(again.value).toBeDefined();
    expect(pair.opened).toBe(1);
  });

  it("does not fail calls that need that particular peer", async () => {
    const { pair, states, reply, asked } = await opened();
    pair.there.deliver = () => undefined;
    ticks(pair, 100);
    await pair.settle();
    expect(states).toEqual(["connected", "silent"]);
    asked[0]!.answer(1);
    await pair.settle();
    expect(reply.value).toBeDefined();
  });

  it("of the caller is noticed by the answerer, and its end too", async () => {
    const { pair } = await opened();
    const silent = Array.from({ length: 5 }, () => pair.answerer.tick());
    expect(silent).toEqual([false, false, false, true, true]);
    ticks(pair, 4);
    await pair.settle();
    expect(pair.answerer.tick()).toBe(false);
  });

  it("and broken streams are reported once each", async () => {
    const { pair, states, reply } = await opened();
    pair.break("reset");
    pair.break("reset");
    await pair.settle();
    expect(reply.error).toMatchObject({ mayHaveBeenSent: true });
    expect(states).toEqual(["connected", "gone"]);
  });
});

describe("a message that is too long for the other end", () => {
  it("is refused before it is sent, and no other call fails", async () => {
    const { implementation, asked } = manual();
    const pair = new PipePair(methods, implementation, { requestBytesMax: 1000 });
    const waiting = outcome(pair.caller.call(bulk, call(1), context));
    const early = outcome(pair.caller.call(bulk, call(2000), context));
    await pair.settle();
    const late = outcome(pair.caller.call(bulk, call(2000), { ...context, deadlineMs: 60_000 }));
    const behind = outcome(pair.caller.call(bulk, call(2), context));
    await pair.settle();
    for (const { error } of [early, late]) {
      expect(error).toBeInstanceOf(MessageTooLong);
      expect(error!.message).toMatch(
        /bulk of 20\d\d bytes: the peer accepts at most 1000 bytes \(its socket\.request\.max\.bytes/,
      );
    }
    expect(asked).toHaveLength(2);
    for (const one of asked) one.answer(1);
    await pair.settle();
    expect([waiting.value, behind.value]).toEqual([expect.anything(), expect.anything()]);
  });

  it("fails only its own call if it is a reply", async () => {
    const pair = new PipePair(methods, echo, { replyBytesMax: 1000 });
    const replies = [2000, 3].map((bytes) => outcome(pair.caller.call(small, call(bytes), context)));
    await pair.settle();
    expect(replies[0]!.error).toMatchObject({ name: "RemoteError" });
    expect(replies[0]!.error!.message).toMatch(
      /the caller accepts at most 1000 \(its socket\.request\.max\.bytes or fetch/,
    );
    expect(replies[1]!.value).toBeDefined();
  });
});

it("a caller that gives unlimited credit and does not read gets only a few windows, and one PONG", async () => {
  const { implementation, asked } = manual();
  const pair = new PipePair(methods, implementation);
  outcome(pair.caller.call(small, call(1), context));
  await pair.settle();
  const { answerer } = pair;
  const sent: number[] = [];
  const unread = new PipeResponder({
    methods,
    implementation,
    callerNodeId: 5,
    transport: { send: ({ length }) => void sent.push(length), close: () => undefined },
  });
  expect(answerer.queued).toEqual({ requestBytes: expect.any(Number) as number, replyBytes: 0 });
  unread.receive(bytesOf(controlFrame(FrameKind.FRAME_KIND_HELLO, { creditBytes: 2 ** 32 - 1 })));
  for (let id = 1; id <= 20; id++) {
    const request = headOf(FrameKind.FRAME_KIND_REQUEST, id, "small");
    unread.receive(bytesOf(frameAround(request, small.request, call(1))));
    unread.receive(bytesOf(controlFrame(FrameKind.FRAME_KIND_PING, {})));
  }
  for (const one of asked.slice(1)) one.answer(10_000_000);
  await pair.settle();
  expect(sent.filter((length) => length > 100)).toHaveLength(7);
  expect(sent.filter((length) => length < 100)).toHaveLength(2);
  expect(unread.queued.replyBytes).toBeGreaterThan(100_000_000);
});

describe("peers that violate the protocol", () => {
  it("an answerer that sends garbage ends the stream", async () => {
    const pair = new PipePair(methods, manual().implementation);
    const waiting = outcome(pair.caller.call(small, call(1), context));
    await pair.settle();
    pair.back.deliver(Uint8Array.of(0xff, 0xff));
    await pair.settle();
    expect(waiting.error?.message).toContain("malformed frame");
    expect(pair.callerClosed).toBe(1);
  });

  it("an answer to an unknown call is ignored", async () => {
    const pair = new PipePair(methods, echo);
    const fine = outcome(pair.caller.call(small, call(1), context));
    await pair.settle();
    pair.back.deliver(
      bytesOf(codecs.Frame.prepare({ ...frame(), kind: FrameKind.FRAME_KIND_REPLY, correlationId: 999 })),
    );
    expect(fine.value).toBeDefined();
    expect(pair.callerClosed).toBe(0);
  });

  it("a caller that sends garbage, repeats a call, or exceeds its window ends the stream", async () => {
    const request = (correlationId: number, bytes: number): Uint8Array =>
      bytesOf(
        codecs.Frame.prepare({
          ...frame(),
          kind: FrameKind.FRAME_KIND_REQUEST,
          correlationId,
          method: "bulk",
          payload: codecs.KafkaCall.encode(call(bytes)),
        }),
      );
    for (const attack of [
      [Uint8Array.of(0x08)],
      [request(1, 1), request(1, 1)],
      [request(1, 900), request(2, 900), request(3, 900)],
    ]) {
      const pair = new PipePair(methods, manual().implementation, { requestWindowBytes: 1500 });
      outcome(pair.caller.call(small, call(1), context));
      await pair.settle();
      for (const bytes of attack) pair.there.deliver(bytes);
      expect(pair.answererClosed).toBe(1);
    }
  });

  it("an unknown method fails that call only", async () => {
    const pair = new PipePair([bulk], echo);
    const missing = outcome(pair.caller.call(small, call(1), context));
    const fine = outcome(pair.caller.call(bulk, call(1), context));
    await pair.settle();
    expect(missing.error?.name).toBe("RemoteError");
    expect(missing.error?.message).toContain('no method "small"');
    expect(fine.value).toBeDefined();
  });
});

function frame(): Frame {
  return codecs.Frame.decode(new Uint8Array());
}
