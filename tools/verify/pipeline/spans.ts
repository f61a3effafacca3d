// Spans in the JSON encoding of OTLP.
type Attributes = { key: string; value: { stringValue?: string; intValue?: string } }[];

interface OtlpSpan {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  name: string;
  attributes?: Attributes;
  status?: { message?: string };
}

interface Export {
  resourceSpans: { resource: { attributes: Attributes }; scopeSpans: { spans: OtlpSpan[] }[] }[];
}

/** `label` is `SERVICE: NAME`. */
export type Span = OtlpSpan & { label: string };

/** The labels of a request to the REST proxy, and of a write through a standalone gateway. */
export const REQUEST = "moldau-rest: POST /topics/:topic_name";
export const WRITE = ["moldau-gateway: kafka.Produce", "moldau-gateway: broker call", "moldau-broker: broker append"];

export function attributeOf({ attributes }: { attributes?: Attributes }, name: string): string | undefined {
  const value = attributes?.find(({ key }) => key === name)?.value;
  return value?.stringValue ?? value?.intValue;
}

export function spansOf(json: string): Span[] {
  return (JSON.parse(json) as Export).resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const service = attributeOf(resource, "service.name");
    return scopeSpans.flatMap(({ spans }) => spans).map((span) => ({ ...span, label: `${service}: ${span.name}` }));
  });
}

/** Expects that the trace is one tree with these paths of labels from its root, and returns its spans. */
export function expectUnbroken(all: readonly Span[], traceId: string, expected: string[][]): Span[] {
  const spans = all.filter((span) => span.traceId === traceId);
  const pathOf = (span: Span | undefined): string[] =>
    span ? [...pathOf(spans.find(({ spanId }) => spanId === span.parentSpanId)), span.label] : [];
  const paths = spans.map(pathOf);
  expect(paths.filter(({ length }) => length === 1)).toEqual([[expected[0]![0]]]);
  for (const path of expected) expect(paths.map((each) => each.join(" > "))).toContain(path.join(" > "));
  return spans;
}
