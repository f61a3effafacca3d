// `moldau capture resync`.
import { CliError } from "@moldau/admin-kit";
import { runVerification } from "../requests";
import { isEqual, printable, verificationText } from "../views";
import { type CaptureCall, configOf, find, sinkOf } from "./actions";
import { note } from "./waiting";

export async function resync(call: CaptureCall, table: string): Promise<void> {
  const { session, api, options } = call;
  const { name: connector } = await find(call);
  const sink = options.sink ?? (await sinkOf(api, connector, (await configOf(api, connector)) ?? {}))?.name;
  if (sink === undefined) throw new CliError(`${call.name} is not a copy; name its JDBC sink with --sink`);
  let shown = "";
  const data = await runVerification(call, { connector, route: "resyncs", table, sink }, async (progress) => {
    if (progress === shown) return;
    shown = progress;
    await note(session, printable(progress));
  });
  if (data.state === "FAILED") throw new CliError(printable(data.message));
  if (!isEqual(data)) session.exitCode = 1;
  const comparison = () => verificationText(data, { connector, name: table, sink });
  await session.print({ data, text: async () => `Rebuilt the copy of ${printable(table)}.\n${await comparison()}` });
}
