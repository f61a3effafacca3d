// Arranges a directed graph in columns from left to right. Each connected part gets its own rows.
/** `ids` may add vertices without edges, and decides the order of the parts. */
export function layOut(edges, ids = []) {
    const newVertex = (column = 0) => ({ column, row: 0, inputs: [], outputs: [] });
    const cells = new Map([...new Set([...ids, ...edges.flat()])].map((id) => [id, newVertex()]));
    const ends = edges.map(([from, to]) => [cells.get(from), cells.get(to)]);
    assignColumns([...cells.values()], ends);
    const routes = ends.map(([from, to]) => {
        // An edge reserves a cell in each column between its ends, so that it does not pass behind a box.
        const between = Array.from({ length: Math.max(0, to.column - from.column - 1) }, (_, i) => newVertex(from.column + i + 1));
        const route = [from, ...between, to];
        if (to.column < from.column)
            return route;
        route.slice(1).forEach((vertex, i) => {
            vertex.inputs.push(route[i]);
            route[i].outputs.push(vertex);
        });
        return route;
    });
    const placed = new Set();
    let rowCount = 0;
    for (const vertex of cells.values()) {
        if (placed.has(vertex))
            continue;
        const part = new Set([vertex]);
        for (const each of part)
            for (const next of [...each.inputs, ...each.outputs])
                part.add(next);
        for (const each of part)
            placed.add(each);
        rowCount = assignRows([...part], rowCount);
    }
    return { cells, routes, rowCount, columnCount: Math.max(0, ...[...placed].map(({ column }) => column + 1)) };
}
/** A vertex is to the right of its inputs. An input without inputs of its own is next to its first output. */
function assignColumns(vertices, edges) {
    const inputsOf = (vertex) => edges.filter(([, to]) => to === vertex).map(([from]) => from);
    const states = new Map();
    const visit = (vertex) => {
        states.set(vertex, "visiting");
        for (const input of inputsOf(vertex)) {
            if (!states.has(input))
                visit(input);
            if (states.get(input) === "done")
                vertex.column = Math.max(vertex.column, input.column + 1);
        }
        states.set(vertex, "done");
    };
    for (const vertex of vertices)
        if (!states.has(vertex))
            visit(vertex);
    for (const vertex of vertices.filter((each) => inputsOf(each).length === 0)) {
        const next = edges.filter(([from]) => from === vertex).map(([, to]) => to.column);
        if (next.length > 0)
            vertex.column = Math.min(...next) - 1;
    }
}
/** Puts each vertex level with its inputs, or as little below them as possible. Returns the first free row. */
function assignRows(part, firstRow) {
    const columns = [...new Set(part.map(({ column }) => column))].sort((a, b) => a - b);
    for (const column of columns) {
        const vertices = part.filter((vertex) => vertex.column === column);
        for (const vertex of vertices) {
            const { inputs } = vertex;
            vertex.row =
                inputs.length === 0 ? Number.MAX_VALUE : inputs.reduce((sum, { row }) => sum + row, 0) / inputs.length;
        }
        let free = firstRow;
        for (const vertex of vertices.sort((a, b) => a.row - b.row)) {
            vertex.row = vertex.inputs.length === 0 ? free : Math.max(free, vertex.row);
            free = vertex.row + 1;
        }
    }
    return Math.max(...part.map(({ row }) => row + 1));
}
//# sourceMappingURL=graph-layout.js.map