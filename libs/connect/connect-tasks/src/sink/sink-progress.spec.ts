import { SinkProgress } from "./sink-progress";

const at = (offset: number) => ({ topic: "t", partition: 0, offset });

function afterPut(...offsets: number[]): SinkProgress {
  const progress = new SinkProgress();
  progress.assign([at(0)]);
  for (const offset of offsets) progress.put(at(offset), true);
  return progress;
}

test("dropped records are committed only when the buffered records before them are confirmed", () => {
  const progress = afterPut(3, 4);
  progress.put(at(5), false);
  progress.handledUpTo([at(9)]);
  expect(progress.uncommitted()).toEqual([]);
  progress.confirm([at(4)]);
  expect(progress.uncommitted()).toEqual([at(4)]);
  progress.confirm([at(5)]);
  expect(progress.uncommitted()).toEqual([at(9)]);
  progress.committed([at(9)]);
  expect(progress.uncommitted()).toEqual([]);
});

test("a sink cannot confirm what it has not received, or a partition that it has lost", () => {
  const progress = afterPut(0);
  progress.confirm([at(100), { ...at(1), partition: 1 }]);
  expect(progress.uncommitted()).toEqual([at(1)]);
  progress.revoke([at(0)]);
  expect(progress.uncommitted()).toEqual([]);
});

test("the records that replace those of a truncated log need their own confirmation", () => {
  const progress = afterPut(3, 4, 5);
  progress.confirm([at(6)]);
  progress.truncated(at(4));
  progress.put(at(4), true);
  expect(progress.uncommitted()).toEqual([at(4)]);
  progress.confirm([at(5)]);
  expect(progress.uncommitted()).toEqual([at(5)]);
});
