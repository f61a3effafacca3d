import { Types } from "@moldau/rows";
import { isWider } from "./wider-types";

it("widens a time only to its own form with microseconds", () => {
  const types = [Types.TIME, Types.MICRO_TIME, Types.TIMESTAMP, Types.MICRO_TIMESTAMP];
  const widenings = types.flatMap((from) => types.filter((to) => isWider(to, from)).map((to) => [from.kind, to.kind]));
  expect(widenings).toEqual([
    ["TIME", "TIME(6)"],
    ["TIMESTAMP", "TIMESTAMP(6)"],
  ]);
});
