// A "view copy" is a connector that keeps SQL views as tables in PostgreSQL. This file validates its two requests: for the next
// database commit of some views, and for their changes in ranges of offsets.
import { VIEW_RANGES_MAX, type ViewCommitRequest, type ViewPosition, type ViewRange } from "@moldau/extensions";
import { HttpError } from "@moldau/services-kit";

const VIEWS_MAX = 1_000;
const WAIT_MS_MAX = 30_000;

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isPosition = (position: Partial<ViewPosition> | undefined): boolean =>
  typeof position?.log === "string" && isCount(position.offset);

function isListOf<T>(list: unknown, lengthMax: number, isValid: (item: Partial<T>) => boolean): list is T[] {
  if (!Array.isArray(list) || list.length === 0 || list.length > lengthMax) return false;
  return list.every((item) => isValid(Object(item) as Partial<T>));
}

function fieldsOf(body: Buffer): Record<string, unknown> {
  try {
    return Object(JSON.parse(body.toString())) as Record<string, unknown>;
  } catch {
    throw new HttpError(400, "The request must be JSON.");
  }
}

/** @throws HttpError */
export function parseCommitRequest(body: Buffer): ViewCommitRequest {
  const { views, waitMs } = fieldsOf(body);
  type View = ViewCommitRequest["views"][number];
  const isView = ({ name, position }: Partial<View>) =>
    typeof name === "string" && (position === undefined || isPosition(position));
  if (!isListOf<View>(views, VIEWS_MAX, isView) || !isCount(waitMs))
    throw new HttpError(400, `The request needs waitMs, and 1 to ${VIEWS_MAX} views with their names.`);
  return { views, waitMs: Math.min(waitMs as number, WAIT_MS_MAX) };
}

/** @throws HttpError */
export function parseChangesRequest(body: Buffer): ViewRange[] {
  const { ranges } = fieldsOf(body);
  const isRange = ({ name, columnCount, from, to }: Partial<ViewRange>) =>
    typeof name === "string" && isCount(columnCount) && isCount(from) && isPosition(to);
  if (!isListOf<ViewRange>(ranges, VIEW_RANGES_MAX, isRange))
    throw new HttpError(400, `The request needs 1 to ${VIEW_RANGES_MAX} ranges, each with a view and its offsets.`);
  return ranges;
}
