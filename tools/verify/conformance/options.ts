import { argumentsOf } from "../../support/suites";

const usage = `Real clients against a cluster of each shape.

  --shapes one,split   cluster shapes (default these two); "certificates" is split with a certificate for each process
  --clients a,b        clients by the beginning of their names (default all); missing ones are reported as SKIPPED
  --cases a,b          cases by the beginning of their names; "tools" are Kafka's own command-line tools,
                       "twins" Moldau's versions of them, "login" those over TLS; "registry" and "rest" run only if named
  --suite NAME=COMMAND runs a suite of others for "registry" or "rest"; see tools/verify/conformance/services/README.md
  --quick              10,000 instead of 100,000 records, two codecs
  --brief              shorter group and transaction cases, with few clients against one process
  --tenant             inside a tenant, while a second tenant uses the same names (Linux); omits the cases that administer
                       the cluster or need other listeners
  --no-install         install nothing
  --install-only       install the clients, and run no case
  --bootstrap H:P      use a running cluster, e.g. of Apache Kafka; cases that restart or kill it are skipped
  --apache-kafka       the same with an Apache Kafka that is started for it (needs a JDK and Maven)
  --keep               keep data and logs, and print their path

Examples:
  npm run verify -- conformance
  npm run verify -- conformance --shapes one --clients kcat,kafkajs --quick
  npm run verify -- conformance --bootstrap 127.0.0.1:9092 --cases rolling --clients kafkajs`;

export const options = argumentsOf(usage, {
  shapes: { type: "string", default: "one,split" },
  clients: { type: "string" },
  cases: { type: "string" },
  suite: { type: "string", multiple: true },
  quick: { type: "boolean", default: false },
  tenant: { type: "boolean", default: false },
  keep: { type: "boolean", default: false },
  // The roles listen 10,000 higher, which must stay below the ports that Linux gives to clients.
  port: { type: "string", default: "21092" },
  bootstrap: { type: "string" },
  "apache-kafka": { type: "boolean", default: false },
  "no-install": { type: "boolean", default: false },
  "install-only": { type: "boolean", default: false },
}).values;

/** Whether `--cases` selects a case. */
export const isWanted = (name: string): boolean =>
  options.cases?.split(",").some((start) => name.startsWith(start)) ?? true;

export const say = (line: string): void => void process.stderr.write(`${line}\n`);
