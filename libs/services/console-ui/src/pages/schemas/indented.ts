import type { SchemaContent } from "@moldau/console-api";
import { jsonTokens } from "../../text/layout";

/** A registry stores JSON without white space. */
export function indented({ type, text }: Pick<SchemaContent, "type" | "text">): string {
  return type === "PROTOBUF"
    ? text
    : jsonTokens(text)
        .map(([word]) => word)
        .join("");
}
