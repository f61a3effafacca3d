import { jsonTokens } from "../../text/layout";
export const languages = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };
/** A registry stores JSON without white space. */
export function indented({ type, text }) {
    return type === "PROTOBUF"
        ? text
        : jsonTokens(text)
            .map(([word]) => word)
            .join("");
}
//# sourceMappingURL=languages.js.map