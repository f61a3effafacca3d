// The Python environment with librdkafka's client. Other runs than the conformance run use it, too.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** Where clients are installed. */
export const work = join(dirname(fileURLToPath(import.meta.url)), ".work");
export const python = join(work, "python/bin/python");

/** Runs a command; a failure is logged to .work/install.log and returned. */
export function attempt(command, args, options = {}) {
  try {
    const out = execFileSync(command, args, {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "pipe"],
      maxBuffer: 64 << 20,
      ...options,
    });
    return { ok: true, out };
  } catch (error) {
    mkdirSync(work, { recursive: true });
    writeFileSync(
      join(work, "install.log"),
      `${command} ${args.join(" ")}\n${error.stdout ?? ""}${error.stderr ?? error}\n`,
      {
        flag: "a",
      },
    );
    return {
      ok: false,
      out: String(error.stderr ?? error.message)
        .trim()
        .split("\n")
        .pop(),
    };
  }
}

/** kafka-python stands for old clients. The packages after it are what it imports. */
const packages = [
  "confluent-kafka",
  "kafka-python==2.0.2",
  "six==1.17.0",
  "python-snappy",
  "lz4",
  "zstandard",
  "crc32c",
];

/** Installs confluent-kafka and kafka-python as far as possible, once for each list of packages; never fails. */
export function installPython(say) {
  const requirements = join(work, "python/requirements.txt");
  const wanted = packages.join("\n");
  if (existsSync(requirements) && readFileSync(requirements, "utf8") === wanted) return;
  say("installing confluent-kafka and kafka-python …");
  mkdirSync(work, { recursive: true });
  if (!attempt("python3", ["-m", "venv", "--clear", join(work, "python")]).ok) return;
  writeFileSync(requirements, wanted);
  attempt(python, ["-m", "pip", "install", "-q", "-r", requirements]);
}
