import { randomSql } from "../../../libs/sql/sql/src/testing/random-sql";
import { formatStatement, parseStatement, splitScript, SqlError } from "../../../libs/sql/sql/src/syntax";
import type { Target } from "./target";

/** The SQL parser. It also has to accept the formatted text of every statement that it accepts. */
export const sqlTarget: Target = {
  name: "SQL statement",
  make(random, damage) {
    const words = randomSql(random).split(" ");
    const damaged = words.map((word) => (damage > 0 && random.oneIn(damage) ? random.pick(words) : word));
    return Buffer.from(damaged.join(" "));
  },
  read(frame) {
    for (const { text, firstLine } of splitScript(frame.toString())) {
      const formatted = formatStatement(parseStatement(text, firstLine));
      try {
        parseStatement(formatted);
      } catch (error) {
        throw new Error(`the formatted statement is invalid: ${formatted}`, { cause: error });
      }
    }
  },
  refuses: (error) => error instanceof SqlError,
};
