import { compress } from "../index";
import { inWorker } from "./batch-worker";

afterEach(() => jest.useRealTimers());

it("gives a job that arrives while the idle worker ends to a new worker", async () => {
  jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate"] });
  const unpack = () => inWorker({ kind: "unpack", codec: 1, bytes: compress(1, new Uint8Array(100)), maxBytes: 1000 });
  expect(await unpack()).toHaveLength(100);
  jest.runOnlyPendingTimers();
  expect(await unpack()).toHaveLength(100);
});
