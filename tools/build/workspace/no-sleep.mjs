import { findShortLimits } from "./short-limits.mjs";

const SLEEPS = [
  "ImportDeclaration[source.value=/^(node:)?timers.promises$/] > :not(Literal, [imported.name='setImmediate'])",
  "ImportDeclaration[source.value='@moldau/timers'] > [imported.name='sleep']",
  "NewExpression[callee.name='Promise'] CallExpression[callee.name='setTimeout']",
  "CallExpression[callee.name='promisify'][arguments.0.name='setTimeout']",
];
const CLOCK_IN_LOOP_CONDITION =
  ":matches(ForStatement, WhileStatement, DoWhileStatement) > .test MemberExpression[object.name=/^(Date|performance)$/]";

/** An ESLint rule for tests. A test that waits for a fixed time fails when the machine is slower than its author's. */
export const noSleep = {
  meta: {
    type: "problem",
    schema: [],
    messages: {
      sleep:
        "Wait for a condition with `until`, or give the reason for the pause with `quietPeriod` or `simulateDelay` (@moldau/e2e-support).",
      deadline: "Use `until` (@moldau/e2e-support) instead of a loop with its own deadline.",
      limit:
        "A busy machine can exceed {{name}} of {{limitMs}} ms. Use `VirtualClock` or `useStallFreeTime` (@moldau/e2e-support), or at least 10 s.",
    },
  },
  create: (context) => ({
    [SLEEPS.join(", ")]: (node) => context.report({ node, messageId: "sleep" }),
    [CLOCK_IN_LOOP_CONDITION]: (node) => context.report({ node, messageId: "deadline" }),
    ...findShortLimits(context, (node, data) => context.report({ node, messageId: "limit", data })),
  }),
};
