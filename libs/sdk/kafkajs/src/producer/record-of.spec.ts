import { dataOf } from "./record-of";

it.each([[["a"]], [['{"a":1,"b":2}']], [["a", 2, true]], [[Buffer.from("é")]], [[]], [new Date(86_400_000)]])(
  "stores %j as its text, which has all of it, and reports that",
  (given) => {
    const onText = jest.fn();
    expect(dataOf(given, onText)).toBe(String(given));
    expect(onText.mock.calls).toEqual([[expect.any(String), true]]);
  },
);

it.each([
  [["a,b", "c"]],
  [["a", null]],
  [[["a"], "b"]],
  [[Buffer.of(255)]],
  [[new Date(1)]],
  [new Date(1)],
  [new Date(NaN)],
  [Symbol("a")],
  [Math.abs],
])("stores %p as its text, and reports that the text omits a part", (given) => {
  const onText = jest.fn();
  expect(dataOf(given, onText)).toBe(String(given));
  expect(onText.mock.calls).toEqual([[expect.any(String), false]]);
});

it.each([[{}], [[{}]], [new Map()], [Object.create(null)], [[Symbol("a")]]])(
  "rejects %p, whose text has nothing of its content",
  (given) => {
    expect(() => dataOf(given)).toThrow(/is an (array|object); convert it/);
  },
);
