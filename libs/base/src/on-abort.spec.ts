import { offAbort, onAbort } from "./on-abort";

test("an abort calls the listeners in order, except those that were removed before their turn", () => {
  const abort = new AbortController();
  const heard: string[] = [];
  const [gone, removedMeanwhile, last] = ["gone", "removed meanwhile", "last"].map((name) => () => heard.push(name));
  const first = (): void => {
    heard.push("first");
    offAbort(abort.signal, removedMeanwhile!);
  };
  for (const listener of [gone!, first, removedMeanwhile!, last!]) onAbort(abort.signal, listener);
  onAbort(new AbortController().signal, () => heard.push("of another signal"));
  offAbort(abort.signal, gone!);
  abort.abort();
  expect(heard).toEqual(["first", "last"]);
});
