import { dataOf } from "./record-of";

it.each([[["a"]], [['{"a":1,"b":2}']], [["a", 2, true]], [[Buffer.from("é")]], [[]], [new Date(86_400_000)]])(
  "stores %j as its text, which has all of it, and reports that",
  (given) => {
    const onText = jest.fn();
    expect(dataOf(given, onText)).toBe(String(given));
    expect(onText).toHaveBeenCalledTimes(1);
  },
);

it.each([
  [["a,b", "c"]],
  [["a", null]],
  [[["a"], "b"]],
  [[{}]],
  [[Buffer.of(255)]],
  [[new Date(1)]],
  [new Date(1)],
  [new Date(NaN)],
])("rejects %j, whose text would lose a part", (given) => {
  expect(() => dataOf(given)).toThrow(/is (an array|a Date); convert it/);
});
