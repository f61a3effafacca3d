import { EventEmitter } from "node:events";
import { logProcessWarnings } from "./process-warnings";

const warning = new Error("-3 is a negative number");

it("logs a warning instead of printing it", () => {
  const [print, warn] = [jest.fn(), jest.fn()];
  const emitter = new EventEmitter().on("warning", print);
  logProcessWarnings({ warn }, emitter);
  emitter.emit("warning", warning);
  expect([print.mock.calls, warn.mock.calls]).toEqual([[], [[{ err: warning }, warning.message]]]);
});

it("logs no warning if Node would print none", () => {
  const [emitter, warn] = [new EventEmitter(), jest.fn()];
  logProcessWarnings({ warn }, emitter);
  emitter.emit("warning", warning);
  expect(warn).not.toHaveBeenCalled();
});
