export type Edge = readonly [from: string, to: string];
/** A row can be fractional. */
export interface Cell {
    column: number;
    row: number;
}
export interface GraphLayout {
    cells: Map<string, Cell>;
    /** For each edge, its cell in every column that it crosses. An edge that closes a cycle has only its two ends. */
    routes: Cell[][];
    columnCount: number;
    rowCount: number;
}
/** `ids` may add vertices without edges, and decides the order of the parts. */
export declare function layOut(edges: readonly Edge[], ids?: readonly string[]): GraphLayout;
