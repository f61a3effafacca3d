import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "./client-error";
import { Doors } from "./doors";

const refuse = () => Promise.reject(new Error("refused"));

it("after a failure one caller at a time knocks, and all learn the outcome", async () => {
  const doors = new Doors(new AbortController().signal);
  let knocks = 0;
  const knock = async (): Promise<never> => {
    knocks++;
    await delay(5);
    throw new Error("refused");
  };
  await expect(doors.through("a:1", knock)).rejects.toThrow("refused");
  expect(doors.isShut("a:1")).toBe(true);
  const all = await Promise.allSettled(Array.from({ length: 50 }, () => doors.through("a:1", knock)));
  expect(all.every(({ status }) => status === "rejected")).toBe(true);
  expect(knocks).toBe(2);
});

it("once the door is open, everybody goes through", async () => {
  const doors = new Doors(new AbortController().signal);
  await expect(doors.through("a:1", refuse)).rejects.toThrow();
  const all = await Promise.all(Array.from({ length: 5 }, (_, i) => doors.through("a:1", () => Promise.resolve(i))));
  expect(all.sort()).toEqual([0, 1, 2, 3, 4]);
  expect(doors.isShut("a:1")).toBe(false);
});

it("addresses do not wait for each other", async () => {
  const doors = new Doors(new AbortController().signal);
  await expect(doors.through("a:1", refuse)).rejects.toThrow();
  expect(await doors.through("b:1", () => Promise.resolve("b"))).toBe("b");
});

it("a refused login is told to everybody, and tried again ever more rarely", async () => {
  let nowMs = 0;
  const clock = jest.spyOn(performance, "now").mockImplementation(() => nowMs);
  const doors = new Doors(new AbortController().signal);
  const knocks: number[] = [];
  const knock = (): Promise<never> => {
    knocks.push(nowMs / 1000);
    return Promise.reject(new KafkaClientError("wrong password", KafkaError.SASL_AUTHENTICATION_FAILED));
  };
  for (; nowMs < 1_200_000; nowMs += 500) await expect(doors.through("a:1", knock)).rejects.toThrow("wrong password");
  expect(knocks).toEqual([0, 1, 3, 7, 15, 31, 63, 127, 255, 511, 811, 1111]);
  clock.mockRestore();
});
