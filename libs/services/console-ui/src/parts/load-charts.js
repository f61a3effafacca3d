import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { useEvent, useRead } from "../state/hooks";
import { byteRate, clock, millis, percent, perSecond } from "../text/units";
import { Await } from "./basics";
const STEP_MS = 10_000;
const HOUR_MS = 3_600_000;
const SPAN_MS_MIN = 60_000;
const HEIGHT = 132;
const kinds = [
    {
        title: "Throughput",
        lines: [
            { field: "bytesIn", label: "in" },
            { field: "bytesOut", label: "out" },
        ],
        format: byteRate,
        top: 1000,
    },
    { title: "Requests", lines: [{ field: "requests" }], format: perSecond, top: 10 },
    { title: "Produce time, 99 % within", lines: [{ field: "produceP99Ms" }], format: millis, top: 10 },
    { title: "Event loop use, highest", lines: [{ field: "busy" }], format: percent, top: 1 },
];
/** Up to an hour, of the cluster or of one node's process. */
export function LoadCharts({ node }) {
    const loaded = useRead("load", { node });
    return (_jsx(Await, { loaded: loaded, children: (samples) => (_jsx("div", { class: "charts", children: kinds.map((kind) => (_jsx(Chart, { kind: kind, samples: samples }, kind.title))) })) }));
}
function Chart({ kind, samples }) {
    const box = useRef(null);
    const plot = useRef(null);
    const [pointedMs, setPointedMs] = useState(undefined);
    useLayoutEffect(() => {
        const element = box.current;
        const made = (plot.current = new uPlot(optionsOf(kind, element.clientWidth, setPointedMs), dataOf(kind, samples), element));
        const sizes = new ResizeObserver(() => element.clientWidth !== made.width && made.setSize({ width: element.clientWidth, height: HEIGHT }));
        sizes.observe(element);
        return () => {
            sizes.disconnect();
            made.destroy();
        };
    }, []);
    useLayoutEffect(() => plot.current.setData(dataOf(kind, samples)), [samples]);
    useEvent(window, "theme", () => plot.current.redraw());
    const shown = pointedMs === undefined ? samples.at(-1) : samples.find(({ atMs }) => atMs === pointedMs);
    return (_jsxs("figure", { class: "card chart", children: [_jsxs("figcaption", { children: [_jsxs("span", { children: [kind.title, _jsx("time", { children: pointedMs !== undefined && clock(pointedMs) })] }), kind.lines.map(({ field, label }, i) => (_jsxs("strong", { children: [kind.format(shown?.[field]), " ", _jsx("small", { class: `line-${i}`, children: label })] }, field)))] }), _jsx("div", { ref: box, "aria-hidden": true })] }));
}
/** Steps without a sample are gaps. */
function dataOf({ lines }, samples) {
    const endMs = samples.at(-1)?.atMs ?? Date.now();
    const spanMs = Math.min(HOUR_MS, Math.max(SPAN_MS_MIN, endMs - (samples[0]?.atMs ?? endMs)));
    const times = Array.from({ length: spanMs / STEP_MS + 1 }, (_, i) => endMs - spanMs + i * STEP_MS);
    const byTime = new Map(samples.map((sample) => [sample.atMs, sample]));
    return [times, ...lines.map(({ field }) => times.map((atMs) => byTime.get(atMs)?.[field] ?? null))];
}
function optionsOf({ lines, format, top }, width, onPoint) {
    const colour = (name, alpha = "") => () => getComputedStyle(document.documentElement).getPropertyValue(name) + alpha;
    const axis = {
        stroke: colour("--muted"),
        font: `11px ${getComputedStyle(document.body).fontFamily}`,
        ticks: { show: false },
    };
    const isAlone = (values, i) => (values[i - 1] ?? values[i + 1] ?? null) === null;
    return {
        width,
        height: HEIGHT,
        ms: 1,
        padding: [8, 20, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false }, sync: { key: "load" } },
        scales: { y: { range: (_plot, _min, max) => [0, max > top ? 1.1 * max : top] } },
        axes: [
            {
                ...axis,
                size: 24,
                space: 56,
                incrs: [1, 2, 5, 10, 15, 30, 60].map((minutes) => minutes * 60_000),
                grid: { show: false },
                values: (_, ticks) => ticks.map((ms) => clock(ms).slice(0, 5)),
            },
            {
                ...axis,
                size: 66,
                space: 24,
                grid: { stroke: colour("--border"), width: 1 },
                values: (_, ticks) => ticks.map((value) => (value === 0 ? "0" : format(value))),
            },
        ],
        series: [
            {},
            ...lines.map((_, i) => ({
                stroke: colour(`--line-${i}`),
                fill: i === 0 ? colour("--line-0", "1f") : undefined,
                width: 1.75,
                // A sample without neighbours has no line.
                points: {
                    show: false,
                    size: 5,
                    fill: colour(`--line-${i}`),
                    filter: ({ data }, series) => [...data[0].keys()].filter((at) => isAlone(data[series], at)),
                },
            })),
        ],
        hooks: { setCursor: [({ cursor, data }) => onPoint(data[0][cursor.idx ?? -1])] },
    };
}
//# sourceMappingURL=load-charts.js.map