// Turns the code blocks of the README's quick start, or of a tutorial, into shell commands.
import { type Step, stepsOf } from "./page";

const BLOCK =
  /<!-- event: .*? -->|(?:Save (?:it|this) as `([^`]+)`, and run (?:it with )?`([^`]+)`[.:]\s+)?```(\w+)\n(.*?)```/gs;

export function tutorialSteps(page: string): Step[] {
  const command = (line: string, shown: string[] = []): Step => ({ machine: "", line, status: 0, shown });
  const sql = (text: string, shown?: string[]) => command(`npx moldau sql -f - <<'END'\n${text}\nEND`, shown);
  return [...page.matchAll(BLOCK)].flatMap(([whole, file, run, language, text = ""]): Step | Step[] => {
    if (file) return command(`cat > ${file} <<'END'\n${text}END\n${run}`);
    if (language === "sh") return text.match(/.*<<'END'\n[^]*?\nEND|(?:.*\\\n)*.+/g)!.map((line) => command(line));
    // A push query on new records shows nothing, and never ends.
    if (language === "sql") return /^SELECT .* EMIT CHANGES;/.test(text) ? [] : sql(text);
    if (!text.startsWith("sql> ")) return stepsOf(whole);
    const [statement, ...shown] = text.slice("sql> ".length).trim().split("\n");
    return sql(statement!, shown);
  });
}
