import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Dialog, fieldsOf, Select } from "../../parts/forms";
import { setQuery } from "../../state/route";
import { time } from "../../text/units";

const starts = [
  ["newest", "Newest first"],
  ["oldest", "Oldest first"],
  ["offset", "From an offset"],
  ["time", "From a time"],
] as const;

const examples = [
  ["shipTo.city = Linz", "A field of the value. A text with spaces needs quotes."],
  ["total >= 20 and gift != true", "Comparisons, joined by and, or, not and parentheses."],
  ["items.sku ~ tea", "Contains, ignoring case. Any item of a list may match."],
  ["items[0].note exists", "The field is present."],
  ["key = ada or key.id = 7", "The key, or one of its fields."],
  ["key = 0x0000002a", "The exact bytes."],
  ["value = null", "Tombstones."],
  ["header.source = web", "A header."],
  ["timestamp < 2030-01-31T12:00Z", "Also offset and partition."],
] as const;

/** A search, as the parameters of the URL. `q` is a text, `filter` a condition on fields, and `at` the offset or time of `from`. */
export type SearchQuery = Partial<Record<"q" | "filter" | "partition" | "from" | "at", string>>;

/** The search that the form shows, which is not yet that of the URL while the user edits it. */
export function queryIn(form: HTMLFormElement): SearchQuery {
  const field = fieldsOf(form);
  const given = (name: string) => field(name) || undefined;
  const at = field("from") === "time" ? String(new Date(field("at")).getTime()) : given("at");
  return { q: given("q"), filter: given("filter"), partition: given("partition"), from: field("from"), at };
}

interface SearchFormProps {
  form: RefObject<HTMLFormElement | null>;
  query: SearchQuery;
  onSearch: () => void;
}

/** The toolbar of a topic's records. It writes the search to the URL when it is submitted. */
export function SearchForm({ form, query, onSearch }: SearchFormProps) {
  const urlStart = query.from ?? "newest";
  const [from, setFrom] = useState(urlStart);
  // A link, a tab or the Back button can change the URL too, and a field that the user has edited no longer follows its default.
  useLayoutEffect(() => {
    setFrom(urlStart);
    for (const input of form.current!.querySelectorAll("input")) input.value = input.defaultValue;
  }, [query.q, query.filter, query.partition, query.from, query.at]);
  const [showsHelp, setShowsHelp] = useState(false);
  // The URL's offset or time applies only to the URL's kind of start.
  const at = from === query.from ? query.at : undefined;
  const onSubmit = (event: Event) => {
    event.preventDefault();
    setQuery(queryIn(form.current!));
    onSearch();
  };
  return (
    <>
      <form ref={form} class="toolbar" role="search" onSubmit={onSubmit}>
        <input
          type="search"
          name="q"
          aria-keyshortcuts="/"
          aria-label="Search records"
          placeholder="Search keys, values and headers"
          defaultValue={query.q ?? ""}
          autocomplete="off"
        />
        <div class="with-help">
          <input
            type="search"
            name="filter"
            class="mono"
            aria-keyshortcuts="f"
            aria-label="Filter on fields"
            placeholder="Filter: total > 20 and city = Linz"
            defaultValue={query.filter ?? ""}
            autocomplete="off"
            spellcheck={false}
          />
          <button type="button" class="quiet" aria-label="Filter syntax" onClick={() => setShowsHelp(true)}>
            ?
          </button>
        </div>
        <Select label="Start" name="from" options={starts} value={from} onChoose={setFrom} />
        {from === "offset" && (
          <input
            type="number"
            name="at"
            min={0}
            required
            aria-label="Offset"
            placeholder="Offset"
            defaultValue={at ?? ""}
          />
        )}
        {from === "time" && (
          <input
            type="datetime-local"
            name="at"
            required
            aria-label="Time"
            defaultValue={at ? time(Number(at)).slice(0, 16) : ""}
          />
        )}
        <input
          type="number"
          name="partition"
          min={0}
          aria-label="Partition"
          placeholder="Partition"
          defaultValue={query.partition ?? ""}
        />
        <button class="primary">Search</button>
      </form>
      {showsHelp && (
        <Dialog look="large" title="Filters" onClose={() => setShowsHelp(false)}>
          <p>A filter works on JSON, and on data with a schema. Numbers are compared with all their digits.</p>
          <dl class="pairs">
            {examples.map(([filter, meaning]) => (
              <>
                <dt>
                  <code>{filter}</code>
                </dt>
                <dd>{meaning}</dd>
              </>
            ))}
          </dl>
        </Dialog>
      )}
    </>
  );
}
