// Sizes and zooms the picture of a graph. The "frame" is the scrolling element around the picture, and the "room" is the space
// in it.
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useEvent } from "../state/hooks";
import type { Size } from "./graph-layout";

/** The frame's padding on two sides, with a scroll bar. All lengths are in pixels. */
const BORDERS = 56;
/** The height of what follows the frame on the page. */
const BELOW = 88;
const HEIGHT_MIN = 480;
/** A picture scrolls before its text becomes smaller than this. */
export const ZOOM_READABLE = 0.8;
const ZOOM_MIN = 0.4;
const ZOOM_MAX = 2;
/** The wheel's distance in pixels that doubles the zoom. */
const WHEEL_DOUBLING = 300;

interface Zoom {
  zoom: number;
  zoomBy(factor: number): void;
  fit(): void;
  /** The frame's handlers: Ctrl with the wheel, which a pinch on a touchpad also sends, zooms, and dragging scrolls. */
  handlers: { onWheel(event: WheelEvent): void; onMouseMove(event: MouseEvent): void };
}

/** The space for a picture, and the height of the frame around it. */
type Room = Size & { frameHeight: number };
type Frame = RefObject<HTMLElement | null>;

/**
 * Measures the room. The frame normally ends at the bottom of the window. If that leaves too little, it gets the height of the
 * whole window, and the page scrolls.
 */
export function useRoom(frame: Frame): Room {
  const [width, setWidth] = useState(innerWidth);
  const [frameHeight, setFrameHeight] = useState(innerHeight);
  const measure = () => {
    const rest = Math.round(innerHeight - frame.current!.getBoundingClientRect().top - scrollY - BELOW);
    setWidth(frame.current!.offsetWidth);
    setFrameHeight(rest < HEIGHT_MIN ? Math.max(rest, innerHeight - BELOW) : rest);
  };
  // The frame is measured after every render, because the parts above the frame change their height.
  useLayoutEffect(measure);
  useEvent(window, "resize", measure);
  return { width: width - BORDERS, height: frameHeight - BORDERS, frameHeight };
}

/** A picture takes the room's width as long as its text stays readable, and scrolls beyond that. `fit` shows all of it. */
export function useZoom(frame: Frame, { size, room }: { size: Size; room: Size }): Zoom {
  const [chosen, setChosen] = useState<number | "fit" | undefined>(undefined);
  // The scroll position can be corrected only after the picture has been rendered at its new size.
  const afterZoom = useRef<(() => void) | undefined>(undefined);
  useLayoutEffect(() => {
    afterZoom.current?.();
    afterZoom.current = undefined;
  });
  const byWidth = Math.min(1, room.width / size.width);
  const whole = Math.min(byWidth, room.height / size.height);
  const zoom = chosen === "fit" ? whole : (chosen ?? Math.max(ZOOM_READABLE, byWidth));

  /** The point under the pointer, or else the center, stays in place. */
  function zoomBy(factor: number, pointer?: MouseEvent): void {
    const element = frame.current!;
    const pictureOf = () => element.firstElementChild!.getBoundingClientRect();
    const outer = element.getBoundingClientRect();
    const before = pictureOf();
    const { x, y } = pointer ?? { x: outer.x + outer.width / 2, y: outer.y + outer.height / 2 };
    const next = Math.min(ZOOM_MAX, Math.max(Math.min(ZOOM_MIN, whole), zoom * factor));
    if (next === zoom) return;
    afterZoom.current = () => {
      const after = pictureOf();
      element.scrollBy(after.x + ((x - before.x) * next) / zoom - x, after.y + ((y - before.y) * next) / zoom - y);
    };
    setChosen(next);
  }

  const handlers: Zoom["handlers"] = {
    onWheel(event) {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoomBy(2 ** (-event.deltaY / WHEEL_DOUBLING), event);
    },
    onMouseMove({ buttons, movementX, movementY }) {
      if (buttons === 1) frame.current!.scrollBy(-movementX, -movementY);
    },
  };
  return { zoom, zoomBy, fit: () => setChosen("fit"), handlers };
}
