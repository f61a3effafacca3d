import Sequencer from "./jest-sequencer.cjs";

const names = [..."abcdefgh"];

function orderOf(seed, rootDir, found = names) {
  const sequencer = new Sequencer({ contexts: [], globalConfig: { randomize: true, seed, rootDir } });
  return sequencer.sort(found.map((name) => ({ name, path: `${rootDir}/${name}` }))).map(({ name }) => name);
}

it("orders the files by the seed alone, in any checkout", () => {
  expect(orderOf(1, "/here").toSorted()).toEqual(names);
  expect(orderOf(1, "/there", names.toReversed())).toEqual(orderOf(1, "/here"));
  expect(orderOf(2, "/here")).not.toEqual(orderOf(1, "/here"));
});
