import type { TopicDescription } from "../api";
import { withoutAddingReplicas } from "./adding-replicas";

const topicOn = (replicas: number[]) =>
  ({ name: "t", partitions: [{ partition: 0, replicas, isr: replicas.slice(0, 2) }] }) as TopicDescription;
const move = { topic: "t", partition: 0, replicas: [1, 2, 3], adding: [3], removing: [2] };

it.each([
  ["a running move", [move], [1, 2, 3], [1, 2]],
  ["a move that has just ended", [], [1, 3], [1, 3]],
  ["a replica that is only behind", [], [1, 2, 3], [1, 2, 3]],
  ["a rejected request", undefined, [1, 2, 3], [1, 2, 3]],
])("%s", async (_, moves, later, expected) => {
  const admin = {
    listReassignments: () => (moves ? Promise.resolve(moves) : Promise.reject(new Error("denied"))),
    describeTopics: () => Promise.resolve([topicOn(later)]),
  };
  const [topic] = await withoutAddingReplicas(admin, [topicOn([1, 2, 3])]);
  expect(topic!.partitions[0]!.replicas).toEqual(expected);
});
