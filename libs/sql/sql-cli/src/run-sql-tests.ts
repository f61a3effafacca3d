import { registryOf, type Session } from "@moldau/admin-kit";
import { createAdmin, createProducer } from "@moldau/client";
import { createRegistryClient } from "@moldau/serdes";
import type { FunctionRegistry } from "@moldau/sql";
import { loadFunctions } from "@moldau/sql-server";
import { INTERRUPTED } from "./run-sql";
import { SqlClient } from "./sql-client";
import { runTestFiles } from "./test-files";
import type { RecordTarget } from "./test-files/rest/case-records";
import { isRestCase, runRestCase } from "./test-files/rest/run-rest-case";
import { startTemporaryCluster } from "./test-files/rest/temporary-cluster";

export interface SqlTestOptions {
  readonly server?: string | undefined;
  readonly registry?: string | undefined;
  /** The folder with the user's functions. */
  readonly functions?: string | undefined;
  readonly dialect?: string | undefined;
}

/** `moldau sql test`. A cluster is started only if a case needs one. */
export async function runSqlTests(session: Session, paths: readonly string[], options: SqlTestOptions): Promise<void> {
  const { terminal } = session;
  const functions = await loadFunctions(options.functions);
  const interrupted = terminal.interrupted();
  let target: ReturnType<typeof connect> | undefined;
  try {
    const { failed } = await runTestFiles(paths, {
      functions,
      dialect: options.dialect,
      signal: interrupted,
      print: (line) => void terminal.output.write(`${line}\n`),
      runCase({ body }) {
        if (!isRestCase(body)) return undefined;
        target ??= connect(session, options, functions);
        return target.then((connected) => runRestCase(body, connected, interrupted));
      },
    });
    if (failed > 0) session.exitCode = 1;
  } catch (error) {
    if (!interrupted.aborted) throw error;
    session.exitCode = INTERRUPTED;
  } finally {
    await (await target?.catch(() => undefined))?.close();
  }
}

async function connect(
  session: Session,
  options: SqlTestOptions,
  functions: FunctionRegistry,
): Promise<RecordTarget & { close(): Promise<void> }> {
  const cluster = options.server === undefined ? await startTemporaryCluster(options.functions) : undefined;
  const client = cluster ? { bootstrap: cluster.bootstrap } : await session.clientOptions();
  const sql = cluster ? new SqlClient({ url: cluster.sqlUrl }) : await SqlClient.of(session, options.server);
  const registry = cluster ? createRegistryClient({ url: cluster.registryUrl }) : await registryOf(session, options);
  const admin = createAdmin(client);
  const close = async (): Promise<void> => {
    sql.close();
    await Promise.allSettled([admin.close(), registry.close()]);
    await cluster?.close();
  };
  return { sql, admin, registry, functions, createProducer: () => createProducer(client), close };
}
