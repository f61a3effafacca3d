import { type Shown } from "@moldau/console-api";
/** `whyNoProduce`: why the user cannot produce to the topic; undefined if the user can. */
export declare function Records({ topic, whyNoProduce }: {
    topic: string;
    whyNoProduce: string | undefined;
}): import("preact").JSX.Element;
export declare function Preview({ shown: { format, text, schemaId }, marked }: {
    shown: Shown;
    marked: RegExp | undefined;
}): import("preact").JSX.Element;
