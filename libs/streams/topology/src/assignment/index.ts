export * from "./assign-tasks";
export { type MemberState, type TaskKey, taskKey, type TopologyOutline } from "./group-state";
