import { drawPlan, profiles } from "./plan";

it("a seed determines the plan", () => {
  for (let seed = 1; seed <= 50; seed++) expect(drawPlan(seed, "all")).toEqual(drawPlan(seed, "all"));
  expect(drawPlan(1, "all")).not.toEqual(drawPlan(2, "all"));
});

it("some hundred seeds cover every fault, size and durability", () => {
  const plans = Array.from({ length: 400 }, (_, i) => drawPlan(i, "all"));
  const kinds = new Set(plans.flatMap(({ schedule }) => schedule.map(({ kind }) => kind)));
  expect([...kinds].sort()).toEqual([...new Set(profiles["all"]), "store-trouble", "join"].sort());
  expect(new Set(plans.map(({ controllers }) => controllers.length))).toEqual(new Set([1, 3]));
  expect(new Set(plans.map(({ fsync }) => fsync))).toEqual(new Set([true, false]));
});

it("gateways run in the brokers' processes, in separate ones, or not at all", () => {
  const modesOf = (profile: string) => {
    const plans = Array.from({ length: 40 }, (_, seed) => drawPlan(seed, profile));
    return new Set(plans.map(({ nodes }) => nodes.find(({ bootstrapPort }) => bootstrapPort !== undefined)?.role));
  };
  expect(modesOf("all")).toEqual(new Set(["broker", "gateway", undefined]));
  expect(modesOf("gateway")).toEqual(new Set(["broker", "gateway"]));
});

it("all machines lose power at once only if acknowledged records are synced", () => {
  for (let seed = 0; seed < 400; seed++) {
    const { fsync, defaults, schedule } = drawPlan(seed, "power");
    if (!fsync && !defaults?.isOneMachine) expect(schedule.map(({ kind }) => kind)).not.toContain("power-cut-all");
  }
});

it("half of the seeds have no setting, on one, two, three and five brokers", () => {
  const plans = Array.from({ length: 40 }, (_, seed) => drawPlan(seed, "all")).filter(({ defaults }) => defaults);
  expect(plans).toHaveLength(20);
  const counts = plans.map(({ nodes }) => nodes.filter(({ role }) => role === "broker").length);
  expect(new Set(counts)).toEqual(new Set([1, 2, 3, 5]));
  const keys = new Set(plans.flatMap(({ nodes }) => nodes.flatMap(({ config }) => [...config.keys()])));
  expect(
    [...keys].filter((key) => !/^(node\.id|process\.roles|listeners|.*\.(dirs?|voters|advertise))$/.test(key)),
  ).toEqual([]);
});

it("lists the profiles if the given one is unknown", () => {
  expect(() => drawPlan(1, "everything")).toThrow("--profile everything: unknown profile; choose one of calm");
});
