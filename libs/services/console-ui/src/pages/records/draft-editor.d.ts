import type { Draft, SchemaExample } from "@moldau/console-api";
export declare const plainFormats: readonly [readonly ["text", "Text"], readonly ["json", "JSON"], readonly ["hex", "Hex"], readonly ["null", "Null"]];
export declare function draftFrom({ id, text, message }: SchemaExample, subject: string): Draft;
interface DraftEditorProps {
    topic: string;
    part: "key" | "value";
    draft: Draft;
    /** The example that the draft was made from. */
    example: SchemaExample | undefined;
    onChange: (change: (draft: Draft) => Draft) => void;
}
/** A key or a value with its format. */
export declare function DraftEditor({ topic, part, draft, example: first, onChange }: DraftEditorProps): import("preact").JSX.Element;
export {};
