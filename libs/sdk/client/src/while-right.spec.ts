import { whileRight } from "./while-right";

it("gives up a silent node as soon as another one is responsible", async () => {
  let looks = 0;
  let giveUp = (): void => undefined;
  const answer = new Promise<string>((_resolve, reject) => (giveUp = () => reject(new Error("moved"))));
  const isRight = () => Promise.resolve(++looks < 3);
  await expect(whileRight(answer, { patienceMs: 1, isRight, giveUp: () => giveUp() })).rejects.toThrow("moved");
  expect(looks).toBe(3);
});

it("keeps waiting while nobody can say who is responsible, and asks nobody about a quick answer", async () => {
  const isRight = jest.fn(() => Promise.reject(new Error("not now")));
  const giveUp = jest.fn();
  const late = new Promise<string>((resolve) => setTimeout(() => resolve("late"), 20));
  expect(await whileRight(late, { patienceMs: 1, isRight, giveUp })).toBe("late");
  expect(isRight).toHaveBeenCalled();
  isRight.mockClear();
  expect(await whileRight(Promise.resolve("quick"), { patienceMs: 1_000, isRight, giveUp })).toBe("quick");
  expect(isRight).not.toHaveBeenCalled();
  expect(giveUp).not.toHaveBeenCalled();
});
