import { Events } from "./events";

it.each([
  ["throws", () => { throw new Error("a mistake"); }], // oxfmt-ignore
  ["rejects", () => Promise.reject(new Error("a mistake"))],
])("a listener that %s is a warning, once", async (_how, listener) => {
  const warn = jest.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const events = new Events(listener as () => void);
  events.emit({ type: "lag", records: 1 });
  events.emit({ type: "lag", records: 2 });
  await new Promise(setImmediate);
  expect(warn.mock.calls).toEqual([["the option onEvent threw Error: a mistake"]]);
  warn.mockRestore();
});
