import { ParentBudget } from "./parent-budget";

const SECONDS = 60;
const LIGHT = ["User:ANONYMOUS", "10.0.0.1", "payments", "payments"];

it.each<[string, (turn: number) => string[]]>([
  ["has another topic and client id", () => ["clicks", "clicks"]],
  ["has the same client id", () => ["payments", "clicks"]],
  ["has the same topic", () => ["clicks", "payments"]],
  ["has 200 client ids", (turn) => [`clicks-${turn % 200}`, "clicks"]],
  ["has 200 topics", (turn) => ["clicks", `clicks-${turn % 200}`]],
])("keeps all traces of a light service, and the rate, if the one that samples everything %s", (_how, namesOf) => {
  const budget = new ParentBudget(50, { value: 0 }, 5);
  let [heavy, light] = [0, 0];
  for (let nowMs = 0; nowMs < 1_000 * SECONDS; nowMs++) {
    budget.refill(nowMs);
    heavy += Number(budget.takeTrace([...LIGHT.slice(0, 2), ...namesOf(nowMs)]));
    if (nowMs % 1_000 === 999) for (let i = 0; i < 10; i++) light += Number(budget.takeTrace(LIGHT));
  }
  expect(light).toBe(10 * SECONDS);
  expect(heavy + light).toBeGreaterThanOrEqual(50 * SECONDS);
  expect(heavy + light).toBeLessThanOrEqual(50 * (SECONDS + 10));
});
