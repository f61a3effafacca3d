import type { SqlCatalog, TextRange } from "@moldau/console-api";
import type { RefObject } from "preact";
export declare function Sql({ text }: {
    text: string;
}): import("preact").JSX.Element;
/** Replaces a part of the text as typing does, so that the user can undo it. */
export declare function replaceText(area: HTMLTextAreaElement, { start, end }: TextRange, text: string): void;
interface EditorProps {
    area: RefObject<HTMLTextAreaElement | null>;
    text: string;
    /** The words that an error is about. */
    mistake: TextRange | undefined;
    catalog: SqlCatalog | undefined;
    onEdit: (text: string) => void;
    onRun: () => void;
}
/** A transparent text area on top of a coloured copy of its text. The copy also determines the height. */
export declare function Editor({ area, text, mistake, catalog, onEdit, onRun }: EditorProps): import("preact").JSX.Element;
export {};
