import type { Result } from "./results";

/** Why tests of a suite fail, and will go on failing. */
export interface Reason {
  readonly reason: string;
  readonly tests: readonly string[];
}

/** Reads JUnit's XML, the output of `jest --json`, or that of `go test -v`, in which Cucumber's scenarios are subtests. */
export function readReport(report: string): Result[] {
  if (report.startsWith("<")) return readJunit(report);
  return report.startsWith("{") ? readJest(report) : readGoTest(report);
}

/** Marks the failures that have a reason. A test that passes although it has one gets a remark. */
export function explain(results: readonly Result[], reasons: readonly Reason[]): Result[] {
  return results.map((result) => {
    const { name, outcome } = result;
    const reason = reasons.find(({ tests }) => tests.includes(name))?.reason;
    if (reason === undefined || outcome === "skipped") return result;
    if (outcome === "passed") return { name, outcome, detail: "remove it from the list of reasons" };
    return { name, outcome: "explained", detail: reason };
  });
}

const entities: Record<string, string> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

function readJunit(xml: string): Result[] {
  const attribute = (name: string, tag: string): string =>
    (new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1] ?? "").replace(/&(#?)(\w+);/g, (all, hash: string, code: string) =>
      hash ? String.fromCodePoint(Number(`0${code}`)) : (entities[code] ?? all),
    );
  return xml
    .split("<testcase")
    .slice(1)
    .map((test) => {
      const name = `${attribute("classname", test).split(".").at(-1)} ${attribute("name", test)}`;
      const problem = /<(failure|error|skipped)\b.*/s.exec(test);
      if (problem === null) return { name, outcome: "passed" };
      const outcome = problem[1] === "skipped" ? "skipped" : "failed";
      return { name, outcome, detail: attribute("message", problem[0]) };
    });
}

interface JestFile {
  name: string;
  message: string;
  assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
}

function readJest(json: string): Result[] {
  return (JSON.parse(json) as { testResults: JestFile[] }).testResults.flatMap((file): Result[] => {
    if (file.assertionResults.length === 0) return [{ name: file.name, outcome: "failed", detail: file.message }];
    return file.assertionResults.map(({ fullName, status, failureMessages }) => ({
      name: fullName,
      outcome: status === "passed" || status === "failed" ? status : "skipped",
      detail: failureMessages[0],
    }));
  });
}

function readGoTest(output: string): Result[] {
  const outcomes = { PASS: "passed", FAIL: "failed", SKIP: "skipped" } as const;
  const logged = new Map(
    output.split(/^=== RUN +\w+\//m).map((part) => [/^\S*/.exec(part)![0], /^ +\w+\.go:\d+: (.*)/m.exec(part)?.[1]]),
  );
  return [...output.matchAll(/^ +--- (PASS|FAIL|SKIP): \w+\/(\S+)/gm)].map(([, word, name]) => ({
    name: name!,
    outcome: outcomes[word as keyof typeof outcomes],
    detail: word === "PASS" ? undefined : logged.get(name!),
  }));
}
