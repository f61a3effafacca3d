import { entityText } from "./entities";

it("keeps the lines of a statement, and escapes other control characters", () => {
  const statementText = "CREATE STREAM big AS SELECT *\nFROM orders\u001b[2J;";
  const queryDescription = { id: "CSAS_BIG_0", statementText, queryErrors: [], fields: [] };
  expect(entityText({ "@type": "queryDescription", queryDescription })).toContain(
    "Statement: CREATE STREAM big AS SELECT *\nFROM orders\\u001b[2J;",
  );
});
