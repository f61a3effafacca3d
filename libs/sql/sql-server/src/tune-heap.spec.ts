import { setHeapGrowth } from "@moldau/threads";
import { noteBuilding, tuneHeap } from "./tune-heap";

jest.mock("@moldau/threads", () => ({ setHeapGrowth: jest.fn() }));

it("lets the heap grow faster only during a build, and only in a process that has tuned its heap", () => {
  noteBuilding(true);
  noteBuilding(false);
  expect(setHeapGrowth).not.toHaveBeenCalled();
  tuneHeap();
  for (const isBuilding of [false, true, true, false]) noteBuilding(isBuilding);
  expect(jest.mocked(setHeapGrowth).mock.calls.flat()).toEqual([50, 100, 50]);
});
