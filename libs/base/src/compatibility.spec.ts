import { CONFLICTING_DEFAULTS, usesFormerDefault } from "./compatibility";

const isFormer = (value: string | undefined) => usesFormerDefault("pushQueryStart", { MOLDAU_COMPATIBILITY: value });

it("selects the former defaults only for 0.3", () => {
  expect([undefined, "", "0.3", "0.3 "].map(isFormer)).toEqual([false, false, true, true]);
});

it.each(["0.4", "3", "true"])("rejects the value %s with the remedy", (value) => {
  expect(() => isFormer(value)).toThrow(`MOLDAU_COMPATIBILITY is "${value}", but its only value is 0.3; unset it`);
});

it("never grows, because a later change of behavior keeps its default", () => {
  expect(Object.keys(CONFLICTING_DEFAULTS)).toHaveLength(4);
});
