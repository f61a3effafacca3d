import { setImmediate as nextTurn } from "node:timers/promises";
import { workAtEndOfTurn, writeAtEndOfTurn } from "./end-of-turn";

it("writes in the turn of the work that causes it, also from its microtasks", async () => {
  const done: string[] = [];
  workAtEndOfTurn(() => {
    setImmediate(() => done.push("next turn"));
    writeAtEndOfTurn(() => done.push("write"));
    void Promise.resolve().then(() => writeAtEndOfTurn(() => done.push("later write")));
    done.push("work");
  });
  await nextTurn();
  expect(done).toEqual(["work", "write", "later write"]);
});

it("loses no write without work, nor one that a write asks for", async () => {
  const done: string[] = [];
  writeAtEndOfTurn(() => done.push("alone"));
  workAtEndOfTurn(() => writeAtEndOfTurn(() => writeAtEndOfTurn(() => done.push("nested"))));
  expect(done).toEqual([]);
  await nextTurn();
  await nextTurn();
  expect(done).toEqual(["alone", "nested"]);
});
