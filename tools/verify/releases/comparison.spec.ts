import { compareObservations } from "./comparison";

const formerOf = (seen: Record<string, unknown>, release = "0.3") => ({ seen, env: { MOLDAU_COMPATIBILITY: release } });

it.each([[[1]], [[1, 2, 3]], [[1, 9]], [[1, 2, 2]], [undefined]])("rejects the result %j", (rows) => {
  expect(compareObservations({ released: { rows: [1, 2] }, current: { rows } }).breaks).toHaveLength(1);
});

it("lets a row of the table differ only by default, and only from a release that the variable selects", () => {
  const [released, changed] = [{ "[pushQueryStart] row": "new" }, { "[pushQueryStart] row": "old" }];
  expect(compareObservations({ released, current: changed, former: formerOf(released) }).breaks).toEqual([]);
  expect(compareObservations({ released, current: changed, former: formerOf(changed) }).breaks).toHaveLength(1);
  expect(compareObservations({ released, current: changed, former: formerOf(released, "0.4") }).breaks).toHaveLength(1);
  expect(compareObservations({ released, current: changed }).breaks).toHaveLength(1);
});

it("does not accept the variable as the remedy for another difference", () => {
  const released = { "[other] row": 1 };
  expect(
    compareObservations({ released, current: { "[other] row": 2 }, former: formerOf(released) }).breaks,
  ).toHaveLength(1);
});
