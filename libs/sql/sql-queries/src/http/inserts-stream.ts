// POST /inserts-stream. The first line names the target, and each further line is a row. Each row is acknowledged
// with its sequence number once it is stored. The first row that fails ends the stream.
import { indexOfField, parsedJsonReader, parseExactly } from "@moldau/row-formats";
import { type Field, Types, type Value, ValueError } from "@moldau/rows";
import { isObject } from "@moldau/schema-language";
import { type Caller, type Exchange, HttpError, parseJson, validateInput } from "@moldau/services-kit";
import { abbreviate, NO_SPAN, type Source, sourceOf } from "@moldau/sql";
import { rowWriter } from "@moldau/sql-engine";
import { Type } from "@moldau/validation";
import type { QueryHost } from "../host";
import { isHttp2, writeFrames } from "./frames";
import { linesOf } from "./lines";
import { DELIMITED, errorEntity } from "./result-formats";
import { asHttpError, drained } from "./result-stream";

const LINE_BYTES_MAX = 4 * 1024 * 1024;
const TargetLine = Type.Object({ target: Type.String({ minLength: 1 }) });

type Insert = (line: string) => Promise<unknown>;

export async function insertsStream({ request, response }: Exchange, host: QueryHost): Promise<void> {
  const caller = await host.authenticate(request);
  const control = new AbortController();
  response.once("close", () => control.abort());
  // The acknowledgements are the elements of one JSON array if the client accepts JSON, and otherwise one object in each line.
  const isArray = /^application\/json\b/.test(request.headers.accept ?? "");
  let insert: Insert | undefined;
  let sequence = 0;
  let ackCount = 0;
  const frame = (ack: object): string =>
    isArray ? `${ackCount++ > 0 ? ",\n" : ""}${JSON.stringify(ack)}` : `${JSON.stringify(ack)}\n`;
  const failure = (error: unknown, seq: number) => {
    const { error_code, message } = errorEntity(asHttpError(error));
    return { status: "error", seq, error_code, message };
  };
  let finalAck = "";
  try {
    // The rows of one chunk are in flight together, and the next chunk waits for their acknowledgements.
    for await (const lines of linesOf(request.iterator({ destroyOnReturn: false }), LINE_BYTES_MAX)) {
      if (insert === undefined && lines.length > 0) {
        insert = await inserterOf(lines.shift()!, caller, host);
        response.writeHead(200, { "content-type": isArray ? "application/json" : DELIMITED });
        if (isArray) response.write("[");
        else response.flushHeaders();
      }
      if (insert === undefined) continue;
      // The stream can outlast the caller's credentials. The broker checks the ACLs for each record.
      await caller.confirm();
      const outcomes = await Promise.allSettled(insertUntilInvalid(lines, insert));
      const acks = outcomes.map((outcome) =>
        outcome.status === "fulfilled" ? { status: "ok", seq: sequence++ } : failure(outcome.reason, sequence++),
      );
      const text = acks.map(frame).join("");
      if (isHttp2(response) && !isArray) await writeFrames(response, text, control.signal);
      else if (text !== "" && !response.write(text)) await drained(response, control.signal);
      if (outcomes.some(({ status }) => status === "rejected")) break;
    }
    if (insert === undefined) throw new HttpError(400, 'The body must begin with a line such as {"target": "orders"}.');
  } catch (error) {
    if (!response.headersSent) throw error;
    finalAck = frame(failure(error, sequence));
  } finally {
    request.resume();
  }
  response.end(isArray ? `${finalAck}]\n` : finalAck);
}

function insertUntilInvalid(lines: readonly string[], insert: Insert): Promise<unknown>[] {
  const sent: Promise<unknown>[] = [];
  try {
    for (const line of lines) sent.push(insert(line));
  } catch (error) {
    sent.push(Promise.reject(error as Error));
  }
  return sent;
}

async function inserterOf(firstLine: string, caller: Caller, host: QueryHost): Promise<Insert> {
  const { target } = validateInput(TargetLine, parseJson(Buffer.from(firstLine)));
  const name = unquoted(target) ?? target.toUpperCase();
  const session = await host.session(caller, { names: [name] });
  const source = sourceOf(session.catalog, { text: name, at: NO_SPAN });
  await host.authorize(caller, "WRITE", [source.topic]);
  const write = await rowWriter(source, session.ports.registry);
  const read = valuesReader(source);
  return (line) => host.send(caller, write(read(line)));
}

/** Returns a parser of rows. It throws `ValueError` for an invalid value, and for an unknown column, whose value would be lost. */
function valuesReader({ name: sourceName, columns }: Source): (line: string) => Map<string, Value> {
  const fields: Field[] = [...columns, { name: "ROWTIME", type: Types.BIGINT }];
  const readers = fields.map(({ type }) => parsedJsonReader(type, { rejectsFractions: true }));
  return (line) => {
    const json = parseExactly(line);
    if (!isObject(json)) throw new ValueError("A row must be a JSON object.");
    const values = new Map<string, Value>();
    for (const [name, value] of json) {
      const index = indexOfField(fields, unquoted(name) ?? name);
      if (index < 0) throw new ValueError(`${sourceName} has no column ${abbreviate(name)}.`);
      try {
        values.set(fields[index]!.name, readers[index]!(value));
      } catch (error) {
        throw new ValueError(`Column ${fields[index]!.name}: ${(error as Error).message}.`);
      }
    }
    return values;
  };
}

function unquoted(name: string): string | undefined {
  return /^([`"])(.+)\1$/.exec(name)?.[2];
}
