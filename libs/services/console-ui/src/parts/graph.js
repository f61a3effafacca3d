import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useEvent } from "../state/hooks";
import { layOut } from "./graph-layout";
const GAP = { x: 32, y: 26 };
const PADDING = 24;
/** A wide picture shrinks this far before it scrolls. */
const ZOOM_MIN = 0.75;
/** Boxes and arrows from left to right. */
export function Graph({ label, box, edges, ids, lookOf, children }) {
    const { cells, routes, columnCount, rowCount } = layOut(edges, ids);
    const { xOf, yOf } = gridOf(box);
    const size = { width: xOf(columnCount) - GAP.x, height: yOf(rowCount) - GAP.y };
    const frame = useRef(null);
    const [frameWidth, setFrameWidth] = useState(Infinity);
    const measure = () => setFrameWidth(frame.current.clientWidth - 2 * PADDING);
    useLayoutEffect(measure, []);
    useEvent(window, "resize", measure);
    const zoom = Math.max(ZOOM_MIN, Math.min(1, frameWidth / (size.width + 1)));
    const styleOf = (id) => {
        const { column, row } = cells.get(id);
        return inPixels({ ...box, left: xOf(column), top: yOf(row) });
    };
    return (_jsx("div", { ref: frame, class: "graph scroll", role: "group", "aria-label": label, children: _jsxs("div", { style: { ...inPixels(size), zoom: String(zoom) }, children: [_jsx("svg", { ...size, "aria-hidden": true, children: routes.map((route, i) => (_jsx("path", { d: pathOf(route, box), class: lookOf?.(edges[i]) }))) }), children(styleOf)] }) }));
}
function gridOf({ width, height }) {
    return { xOf: (column) => column * (width + GAP.x), yOf: (row) => row * (height + GAP.y) };
}
function inPixels(lengths) {
    return Object.fromEntries(Object.entries(lengths).map(([name, length]) => [name, `${length}px`]));
}
/** From the right side of the first box to an arrowhead at the left side of the last. */
function pathOf(route, box) {
    const { xOf, yOf } = gridOf(box);
    const middleOf = ({ row }) => yOf(row) + box.height / 2;
    const segments = route.slice(1).map((to, i) => {
        const from = route[i];
        const [x0, y0, x1, y1] = [xOf(from.column) + box.width, middleOf(from), xOf(to.column) - 2, middleOf(to)];
        const start = i === 0 ? `M${x0} ${y0}` : `H${x0}`;
        const bend = GAP.x / 2;
        if (to.column > from.column)
            return `${start}C${x0 + bend} ${y0} ${x1 - bend - 6} ${y1} ${x1 - 6} ${y1}H${x1}`;
        // An edge that closes a cycle returns below the boxes.
        return `${start}h10V${Math.max(y0, y1) + (box.height + GAP.y) / 2}H${x1 - 12}V${y1}H${x1}`;
    });
    return `${segments.join("")}m-5 -4l5 4l-5 4`;
}
//# sourceMappingURL=graph.js.map