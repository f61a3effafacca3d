import type { SchemaContent } from "@moldau/console-api";
export declare const languages: Record<string, string>;
/** A registry stores JSON without white space. */
export declare function indented({ type, text }: Pick<SchemaContent, "type" | "text">): string;
