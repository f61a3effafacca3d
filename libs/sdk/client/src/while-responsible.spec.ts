import { until } from "@moldau/e2e-support";
import { whileResponsible } from "./while-responsible";

it("gives up a silent node as soon as another one is responsible", async () => {
  let checks = 0;
  let giveUp = (): void => undefined;
  const response = new Promise<string>((_resolve, reject) => (giveUp = () => reject(new Error("moved"))));
  const isResponsible = () => Promise.resolve(++checks < 3);
  await expect(
    whileResponsible(response, { checkIntervalMs: 1, isResponsible, giveUp: () => giveUp() }),
  ).rejects.toThrow("moved");
  expect(checks).toBe(3);
});

it("keeps waiting while the responsible node is unknown, and makes no lookup for a quick response", async () => {
  const isResponsible = jest.fn(() => Promise.reject(new Error("not now")));
  const giveUp = jest.fn();
  const late = until("a second lookup", () => isResponsible.mock.calls.length > 1 && "late");
  expect(await whileResponsible(late, { checkIntervalMs: 1, isResponsible, giveUp })).toBe("late");
  expect(isResponsible).toHaveBeenCalled();
  isResponsible.mockClear();
  expect(await whileResponsible(Promise.resolve("quick"), { checkIntervalMs: 1_000, isResponsible, giveUp })).toBe(
    "quick",
  );
  expect(isResponsible).not.toHaveBeenCalled();
  expect(giveUp).not.toHaveBeenCalled();
});
