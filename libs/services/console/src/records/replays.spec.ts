import type { UserContext } from "../access/user-context";
import { replayReads } from "./replays";

it("runs a limited number of previews at a time, and frees the place of one that has failed", async () => {
  const admin = { describeTopics: () => Promise.reject(new Error("reached the cluster")) };
  const ctx = { admin, client: { bootstrap: ["127.0.0.1:1"] } } as unknown as UserContext;
  const preview = () => replayReads["replay-preview"]({ topic: "letters" }, ctx).catch((error: Error) => error.message);
  const outcomes = await Promise.all(Array.from({ length: 5 }, preview));
  expect(outcomes.slice(3)).toEqual(["reached the cluster", expect.stringContaining("4 replays are running")]);
  expect(await preview()).toBe("reached the cluster");
});
