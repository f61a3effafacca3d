import type { ComponentChildren } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { type Edge, layOut, pack, type Point, type Size } from "./graph-layout";
import { useRoom, useZoom, ZOOM_READABLE } from "./graph-zoom";

const ZOOM_STEP = 1.4;
/** In pixels: how far below the middle of its boxes an edge from right to left runs, so that it covers no other. */
const RETURN_OFFSET = 12;

/** What places a box, and marks what is upstream and downstream of it while it is pointed at. */
interface BoxProps {
  style: Record<string, string>;
  "data-faint": true | undefined;
  onMouseEnter(): void;
  onMouseLeave(): void;
}

interface GraphProps {
  label: string;
  box: Size;
  edges: readonly Edge[];
  /** The ids of boxes that may have no edges. */
  ids?: readonly string[];
  /** The CSS class of an edge. */
  lookOf?: (edge: Edge) => string | undefined;
  /** Renders the boxes, each with the properties for its id. */
  children: (propsOf: (id: string) => BoxProps) => ComponentChildren;
}

/**
 * Draws boxes and arrows from left to right. Each connected part is laid out on its own, and the parts are then packed into the
 * available width. Pointing at a box fades all that is neither upstream nor downstream of it.
 */
export function Graph({ label, box, edges, ids = [], lookOf, children }: GraphProps) {
  const parts = useMemo(() => layOut(edges, ids, box), [JSON.stringify([edges, ids])]);
  const frame = useRef<HTMLDivElement>(null);
  const room = useRoom(frame);
  const { corners, ...size } = useMemo(() => {
    const full = pack(parts, room.width);
    // Smaller boxes are worth it if they let more parts stand side by side.
    const reduced = pack(parts, room.width / ZOOM_READABLE);
    return full.height > room.height && reduced.height < full.height ? reduced : full;
  }, [parts, room.width, room.height]);
  const { zoom, zoomBy, fit, handlers } = useZoom(frame, { size, room });
  const [pointed, setPointed] = useState<string | undefined>(undefined);
  const places = new Map(
    parts.flatMap(({ boxes }, i) => Array.from(boxes, ([id, corner]) => [id, moved(corner, corners[i]!)] as const)),
  );
  const relatedSets =
    pointed !== undefined && places.has(pointed) ? [reach(edges, pointed, 0), reach(edges, pointed, 1)] : [];
  const isFaint = (...ends: readonly string[]) =>
    (relatedSets.length > 0 && !relatedSets.some((side) => ends.every((id) => side.has(id)))) || undefined;
  const propsOf = (id: string): BoxProps => ({
    style: inPixels({ ...box, left: places.get(id)!.x, top: places.get(id)!.y }),
    "data-faint": isFaint(id),
    onMouseEnter: () => setPointed(id),
    onMouseLeave: () => setPointed(undefined),
  });
  return (
    <>
      <div class="zoom" role="group" aria-label="Zoom">
        <button type="button" aria-label="Zoom out" onClick={() => zoomBy(1 / ZOOM_STEP)}>
          −
        </button>
        <output>{Math.round(100 * zoom)} %</output>
        <button type="button" aria-label="Zoom in" onClick={() => zoomBy(ZOOM_STEP)}>
          +
        </button>
        <button type="button" onClick={fit}>
          Fit
        </button>
      </div>
      <div
        ref={frame}
        class="graph scroll"
        role="group"
        aria-label={label}
        style={inPixels({ maxHeight: room.frameHeight })}
        {...handlers}
      >
        <div style={{ ...inPixels(size), zoom: String(zoom) }}>
          <svg {...size} aria-hidden>
            {parts.flatMap(({ routes }, i) =>
              routes.map((route) => (
                <path
                  d={pathOf(
                    route.corners.map((corner) => moved(corner, corners[i]!)),
                    box,
                  )}
                  class={lookOf?.(route.edge)}
                  data-faint={isFaint(...route.edge)}
                />
              )),
            )}
          </svg>
          {children(propsOf)}
        </div>
      </div>
    </>
  );
}

/** Follows the edges from their end with this index: downstream from 0, and upstream from 1. */
function reach(edges: readonly Edge[], start: string, end: 0 | 1): Set<string> {
  const found = new Set([start]);
  for (const id of found) for (const edge of edges) if (edge[end] === id) found.add(edge[1 - end]!);
  return found;
}

function moved({ x, y }: Point, by: Point): Point {
  return { x: x + by.x, y: y + by.y };
}

function inPixels(lengths: Record<string, number>): Record<string, string> {
  return Object.fromEntries(Object.entries(lengths).map(([name, length]) => [name, `${length}px`]));
}

/**
 * Returns the SVG path of an edge: one curve between each two of `corners` (the top left corners of its boxes and waypoints),
 * and an arrowhead. Only an edge that closes a cycle runs to the left.
 */
function pathOf(corners: readonly Point[], { width, height }: Size): string {
  const sign = corners.at(-1)!.x > corners[0]!.x ? 1 : -1;
  const [exit, entry, level] = sign > 0 ? [width, -2, height / 2] : [0, width + 2, height / 2 + RETURN_OFFSET];
  const segments = corners.slice(1).map((to, i) => {
    const from = corners[i]!;
    const x0 = from.x + exit;
    const y0 = from.y + level;
    const x1 = to.x + entry;
    const y1 = to.y + level;
    const tip = x1 - 6 * sign;
    const bend = (x0 + x1 - 6 * sign) / 2;
    return `${i === 0 ? `M${x0} ${y0}` : `H${x0}`}C${bend} ${y0} ${bend} ${y1} ${tip} ${y1}H${x1}`;
  });
  return `${segments.join("")}m${-5 * sign} -4l${5 * sign} 4l${-5 * sign} 4`;
}
