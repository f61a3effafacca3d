// The labels and annotations that `template.secret` of a KafkaUser gives its Secret.
import { GROUP } from "./objects";

type Texts = Readonly<Record<string, string>>;
/** The labels and annotations of a Kubernetes object. */
export interface Marks {
  readonly labels?: Texts | undefined;
  readonly annotations?: Texts | undefined;
}

/**
 * Lists the keys that the template has set, so that a key is removed with its entry in the template, while keys from other sources
 * stay.
 */
const TEMPLATE_KEYS = `${GROUP}/template-keys`;

export function withTemplate(present: Marks, template: Marks): { labels: Texts; annotations: Texts } {
  const former = present.annotations?.[TEMPLATE_KEYS]?.split(" ") ?? [];
  const merged = (field: keyof Marks) => {
    const others = Object.entries(present[field] ?? {}).filter(
      ([key]) => key !== TEMPLATE_KEYS && !former.includes(`${field}:${key}`),
    );
    return { ...Object.fromEntries(others), ...template[field] };
  };
  const keys = (["labels", "annotations"] as const).flatMap((field) =>
    Object.keys(template[field] ?? {}).map((key) => `${field}:${key}`),
  );
  return {
    labels: merged("labels"),
    annotations: { ...merged("annotations"), ...(keys.length > 0 && { [TEMPLATE_KEYS]: keys.sort().join(" ") }) },
  };
}
