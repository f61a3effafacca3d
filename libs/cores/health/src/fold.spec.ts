import { foldKinds } from "./fold";

const failed = (subject: string, level = "degraded") => ({
  id: "workload-failed",
  level,
  subject,
  message: `${subject} has failed`,
});
const linesOf = (problems: Parameters<typeof foldKinds>[0]) => foldKinds(problems).map(({ message }) => message);

it("prints more than three problems of one kind and level as one line", () => {
  expect(linesOf([..."abc"].map((name) => failed(name)))).toHaveLength(3);
  expect(linesOf([failed("a"), failed("x", "warning"), failed("b"), failed("c"), failed("d\u001b")])).toEqual([
    "a has failed (and 3 more of this kind, for b, c, d ; --output json lists them)",
    "x has failed",
  ]);
});

it("keeps the problems that an earlier release reports without an id", () => {
  expect(linesOf([..."abcde"].map((message) => ({ level: "degraded", message })))).toHaveLength(5);
});

it("names the other tenants, and keeps the cluster's own problem on its line", () => {
  const of = (tenant: string, subject: string) => ({ ...failed(subject), tenant });
  expect(linesOf([of("shop", "a"), of("shop", "b"), of("bank", "a"), of("bank", "c"), failed("own")])).toEqual([
    "a has failed (and 3 more of this kind, for b, a of tenant bank, c of tenant bank; --output json lists them)",
    "own has failed",
  ]);
});
