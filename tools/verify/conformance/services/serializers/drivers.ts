import { execFile } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Job, Outcome } from "./job";

export interface Driver {
  /** Also its folder. */
  readonly name: string;
  readonly maker: string;
  /** Shell commands, for a copy of the folder. */
  readonly needs: string;
  readonly install: string;
  readonly run: string;
  readonly knowsHeaders: boolean;
}

export const drivers: readonly Driver[] = [
  {
    name: "java",
    maker: "Apicurio 3.1 in Confluent's wire format",
    needs: "mvn",
    install:
      "rm -rf lib && mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib && javac -cp 'lib/*' Driver.java",
    run: "java -XX:TieredStopAtLevel=1 -cp '.:lib/*' Driver",
    knowsHeaders: false,
  },
  {
    name: "python",
    maker: "confluent-kafka 2.16",
    needs: "python3",
    // The version of fastavro decides which logical types Python converts.
    install:
      "python3 -m venv env && env/bin/pip install -q --no-compile 'confluent-kafka[avro,json,protobuf]==2.16.2' fastavro==1.16.0",
    run: "env/bin/python driver.py",
    knowsHeaders: true,
  },
  {
    name: "go",
    maker: "confluent-kafka-go 2.16",
    needs: "go",
    install: "go build -mod=mod -buildvcs=false -gcflags='all=-N -l' -o driver .",
    run: "./driver",
    knowsHeaders: true,
  },
  {
    name: "javascript",
    maker: "@confluentinc/schemaregistry 1.10",
    needs: "npm",
    install: "npm install --prefix . --ignore-scripts --no-audit @confluentinc/schemaregistry@1.10.1",
    run: `node --require '${require.resolve("tsx/cjs")}' driver.ts`,
    knowsHeaders: true,
  },
];

const folderOf = ({ name }: Pick<Driver, "name">) => join(__dirname, "../../.work/serializers", name);

function shell(driver: Driver, command: string) {
  return promisify(execFile)("sh", ["-c", command], { cwd: folderOf(driver), timeout: 1_200_000 });
}

/** Installs the driver if its sources have changed. Returns why it has to be skipped. */
export async function prepare(driver: Driver, mayInstall: boolean): Promise<string | undefined> {
  const sources = join(__dirname, driver.name);
  const stamp = join(folderOf(driver), ".installed");
  const state =
    driver.install +
    readdirSync(sources)
      .map((file) => readFileSync(join(sources, file), "utf8"))
      .join();
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === state) return undefined;
  if (!mayInstall) return `${driver.maker} is not installed`;
  cpSync(sources, folderOf(driver), { recursive: true });
  if (!(await shell(driver, `command -v ${driver.needs}`).catch(() => false))) return `it needs ${driver.needs}`;
  console.error(`  installing ${driver.maker} …`);
  await shell(driver, `(${driver.install}) >&2`);
  writeFileSync(stamp, state);
  return undefined;
}

/** Runs another program with the packages of the Python driver. It reads `input` as JSON, and prints lines of JSON. */
export async function runPython(path: string, input: unknown): Promise<unknown[]> {
  const python = join(folderOf({ name: "python" }), "env/bin/python");
  const running = promisify(execFile)(python, [path], { maxBuffer: 2 ** 28, timeout: 1_200_000 });
  running.child.stdin!.end(JSON.stringify(input));
  return (await running).stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);
}

export async function runDriver(driver: Driver, job: Job): Promise<Outcome[]> {
  const running = shell(driver, `exec ${driver.run}`);
  running.child.stdin!.end(JSON.stringify(job));
  return ((await running).stdout.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line) as Outcome);
}
