export { type CompileNamePattern, type NamePattern, PolicyCheck, type PolicyRules } from "./policy-check";
export { policyProblem } from "./policy-problem";
export { policiesOf } from "./scope";
export type { TopicShape } from "./rules";
