import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { javaProperty, modulesOf, readLoginFile } from "./java-options";

it.each([
  ["-Da.b=c", "c"],
  ["-Xmx1g -Da.b=c -Dd=e", "c"],
  ['-Da.b="c d"', "c d"],
  ["'-Da.b=c'", "c"],
  ["-Da.b==c", "c"],
  ["-Daxb=c", undefined],
  ["-Dx-Da.b=c", undefined],
  ["", undefined],
])("finds a.b in %s", (KAFKA_OPTS, value) => {
  expect(javaProperty({ KAFKA_OPTS }, "a.b")).toBe(value);
});

it("reads the accounts' file, and says which one is wrong", () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-jaas-"));
  const file = join(directory, "jaas.conf");
  const read = (name: string) => readLoginFile({ KAFKA_OPTS: `-Djava.security.auth.login.config=${name}` });
  const classOf = (sections: ReturnType<typeof read>, listener: string) => modulesOf(sections, listener)[0]?.className;
  try {
    writeFileSync(file, "KafkaServer { a.B required; }; inner.KafkaServer { c.D required; };");
    expect(classOf(read(file), "OUTER")).toBe("a.B");
    expect(classOf(read(pathToFileURL(file).href), "INNER")).toBe("c.D");
    writeFileSync(file, "KafkaServer { a.B required };");
    expect(() => read(file)).toThrow(`KAFKA_OPTS: ${file} (java.security.auth.login.config) cannot be used: line 1`);
    expect(classOf(readLoginFile({}), "OUTER")).toBeUndefined();
  } finally {
    rmSync(directory, { recursive: true });
  }
});
