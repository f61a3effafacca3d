import { useState } from "preact/hooks";
import { Dialog, fieldsOf, Select } from "../../parts/forms";
import { type Route, setQuery } from "../../state/route";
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

/**
 * The toolbar of a topic's records. It writes the search to the URL: `q` is a text, `filter` a condition on fields, `from`
 * where to start, and `at` the offset or time of that start.
 */
export function SearchForm({ query, onSearch }: { query: Route["query"]; onSearch: () => void }) {
  // The start that the user has selected reaches the URL only when the form is submitted. The selection remembers which start
  // the URL had at the time, so that it is discarded when the URL changes otherwise, such as by the Back button.
  const urlStart = query.from ?? "newest";
  const [selection, setSelection] = useState({ fromInUrl: query.from, from: urlStart });
  const from = selection.fromInUrl === query.from ? selection.from : urlStart;
  const [showsHelp, setShowsHelp] = useState(false);
  // The URL's offset or time applies only to the URL's kind of start.
  const at = from === query.from ? query.at : undefined;
  const onSubmit = (event: Event) => {
    event.preventDefault();
    const field = fieldsOf(event.currentTarget as HTMLFormElement);
    setSelection({ fromInUrl: from, from });
    setQuery({
      q: field("q"),
      filter: field("filter"),
      partition: field("partition"),
      from,
      at: from === "time" ? new Date(field("at")).getTime() : field("at"),
    });
    onSearch();
  };
  return (
    <>
      <form class="toolbar" role="search" onSubmit={onSubmit}>
        <input
          type="search"
          name="q"
          aria-keyshortcuts="/"
          aria-label="Search records"
          placeholder="Search keys, values and headers"
          defaultValue={query.q}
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
            defaultValue={query.filter}
            autocomplete="off"
            spellcheck={false}
          />
          <button type="button" class="quiet" aria-label="Filter syntax" onClick={() => setShowsHelp(true)}>
            ?
          </button>
        </div>
        <Select
          label="Start"
          options={starts}
          value={from}
          onChoose={(from) => setSelection({ fromInUrl: query.from, from })}
        />
        {from === "offset" && (
          <input type="number" name="at" min={0} required aria-label="Offset" placeholder="Offset" defaultValue={at} />
        )}
        {from === "time" && (
          <input
            type="datetime-local"
            name="at"
            required
            aria-label="Time"
            defaultValue={at && time(Number(at)).slice(0, 16)}
          />
        )}
        <input
          type="number"
          name="partition"
          min={0}
          aria-label="Partition"
          placeholder="Partition"
          defaultValue={query.partition}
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
