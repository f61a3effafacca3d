import { until } from "@moldau/e2e-support";
import { Matcher } from "./matcher";
import { TopicExpressions } from "./topic-expressions";

describe("TopicExpressions", () => {
  const matcher = new Matcher((error) => {
    throw error;
  });
  afterEach(() => void jest.useRealTimers());
  afterAll(() => matcher.stop());

  it("updates the matches of an expression when topics change", async () => {
    const topics = new Set(["orders", "payments"]);
    let changes = 0;
    const expressions = new TopicExpressions(matcher, { topics: () => topics, onChange: () => changes++ });
    expect(expressions.matching("pay.*|re.*")).toBeUndefined();
    await until(() => changes === 1);
    expect(expressions.matching("pay.*|re.*")).toEqual({ topics: ["payments"] });

    expressions.topicsChanged({ added: ["returns", "others"], removed: ["payments"] });
    await until(() => changes === 2);
    expect(expressions.matching("pay.*|re.*")).toEqual({ topics: ["returns"] });

    // On the real clock, `known` waits for the thread for only a second.
    jest.useFakeTimers();
    // The thread knows the current topics.
    await expressions.known(".*");
    expect(expressions.matching(".*")).toEqual({ topics: ["orders", "others", "returns"] });
    await expressions.known("a(b");
    expect(expressions.matching("a(b")).toEqual({ refused: expect.stringContaining("RE2") as string });
    expect(changes).toBe(2);
  });
});
