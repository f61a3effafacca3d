import { plainEncoders, timeOf } from "./formats";

it.each(["05:06:07Z", "05:06:07+0000", "06:36:07+01:30", "03:36:07.000-0130", "07:06:07+02"])(
  "reads the time %s",
  (time) => {
    expect(timeOf(`2024-03-04T${time}`)).toBe(Date.UTC(2024, 2, 4, 5, 6, 7));
  },
);

it.each(["2024-03-04T05:06:07", "2024-02-30T05:06:07Z", "2024-13-01T00:00:00Z", "1969-12-31T00:00:00Z", "soon"])(
  "rejects the time %s",
  (text) => {
    expect(() => timeOf(text)).toThrow("timestamp must be");
  },
);

it("rejects a string that UTF-8 would change", () => {
  expect(() => plainEncoders.STRING('"\\ud800"')).toThrow("lone surrogate");
});
