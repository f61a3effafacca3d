import type { ComponentChildren } from "preact";
import { type Edge } from "./graph-layout";
/** In pixels. */
interface Box {
    width: number;
    height: number;
}
interface GraphProps {
    label: string;
    box: Box;
    edges: readonly Edge[];
    /** The ids of boxes that may have no edges. */
    ids?: readonly string[];
    /** The CSS class of an edge. */
    lookOf?: (edge: Edge) => string | undefined;
    /** Renders the boxes, each with the style for its id. */
    children: (styleOf: (id: string) => Record<string, string>) => ComponentChildren;
}
/** Boxes and arrows from left to right. */
export declare function Graph({ label, box, edges, ids, lookOf, children }: GraphProps): import("preact").JSX.Element;
export {};
