import type { SqlCatalog, TextRange } from "@moldau/console-api";
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { completionAt, sqlTokens, type Suggestion } from "../../text/sql";

/** A longer text is not coloured, because each coloured word costs a DOM element. */
const COLOURED_LENGTH_MAX = 20_000;

export function Sql({ text }: { text: string }) {
  if (text.length > COLOURED_LENGTH_MAX) return <>{text}</>;
  return <>{sqlTokens(text).map(([word, kind]) => (kind ? <span class={kind}>{word}</span> : word))}</>;
}

/** Replaces a part of the text as typing does, so that the user can undo it. */
export function replaceText(area: HTMLTextAreaElement, { start, end }: TextRange, text: string): void {
  area.focus();
  area.setSelectionRange(start, end);
  if (document.execCommand("insertText", false, text)) return;
  area.setRangeText(text, start, end, "end");
  area.dispatchEvent(new Event("input"));
}

interface EditorProps {
  area: RefObject<HTMLTextAreaElement | null>;
  text: string;
  /** The words that an error is about. */
  mistake: TextRange | undefined;
  catalog: SqlCatalog | undefined;
  onEdit: (text: string) => void;
  onRun: () => void;
}

interface Completion {
  start: number;
  suggestions: Suggestion[];
  /** Set by the arrow keys. Until then, Enter starts a new line. */
  chosen?: number;
}

/** A transparent text area on top of a coloured copy of its text. The copy also determines the height. */
export function Editor({ area, text, mistake, catalog, onEdit, onRun }: EditorProps) {
  const [completion, setCompletion] = useState<Completion | null>(null);
  const suggest = ({ value, selectionStart: caret }: HTMLTextAreaElement, isRequested: boolean) => {
    const found = completionAt(value, caret, catalog);
    setCompletion(found.suggestions.length > 0 && (isRequested || found.start < caret) ? found : null);
  };
  const accept = (index: number) => {
    const { start, suggestions } = completion!;
    replaceText(area.current!, { start, end: area.current!.selectionStart }, suggestions[index]!.text);
    setCompletion(null);
  };
  /** Returns whether the key was used. */
  const handleKey = ({ key, ctrlKey, metaKey, shiftKey }: KeyboardEvent): boolean => {
    if (key === "Enter" && (ctrlKey || metaKey)) {
      setCompletion(null);
      onRun();
    } else if (key === " " && ctrlKey) suggest(area.current!, true);
    else if (completion === null) return false;
    else if (key === "ArrowDown" || key === "ArrowUp") {
      const { length } = completion.suggestions;
      setCompletion({
        ...completion,
        chosen: ((completion.chosen ?? 0) + (key === "ArrowUp" ? length - 1 : 1)) % length,
      });
    } else if (key === "Tab" && !shiftKey) accept(completion.chosen ?? 0);
    else if (key === "Enter" && completion.chosen !== undefined) accept(completion.chosen);
    else {
      if (/^(?:Arrow|Home|End|Page|Escape)/.test(key)) setCompletion(null);
      return key === "Escape";
    }
    return true;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.isComposing || !handleKey(event)) return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <div class="editor">
      <pre aria-hidden>
        <Sql text={text} />{" "}
      </pre>
      {mistake && (
        <pre class="marks" aria-hidden>
          {text.slice(0, mistake.start)}
          <mark>{text.slice(mistake.start, mistake.end)}</mark>
          {text.slice(mistake.end)}
        </pre>
      )}
      <textarea
        ref={area}
        aria-label="SQL script"
        aria-keyshortcuts="/"
        aria-invalid={mistake !== undefined}
        aria-autocomplete="list"
        aria-controls={completion ? "suggestions" : undefined}
        aria-activedescendant={completion ? `suggestion-${completion.chosen ?? 0}` : undefined}
        placeholder="SELECT * FROM orders LIMIT 10;"
        autocapitalize="off"
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          onEdit(event.currentTarget.value);
          // Pasted and inserted text is complete already.
          if (event.data?.length === 1) suggest(event.currentTarget, false);
          else setCompletion(null);
        }}
        onKeyDown={onKeyDown}
        onMouseDown={() => setCompletion(null)}
        onBlur={() => setCompletion(null)}
      />
      {completion && <Suggestions text={text} completion={completion} accept={accept} />}
    </div>
  );
}

/** The list appears below the word, whose position comes from an invisible copy of the text. */
function Suggestions({
  text,
  completion,
  accept,
}: {
  text: string;
  completion: Completion;
  accept: (index: number) => void;
}) {
  const { start, suggestions, chosen = 0 } = completion;
  const rest = useRef<HTMLElement>(null);
  const list = useRef<HTMLUListElement>(null);
  useLayoutEffect(() => {
    const { style, parentElement } = list.current!;
    const editor = parentElement!.getBoundingClientRect();
    const word = rest.current!.getClientRects()[0]!;
    style.top = `${word.bottom - editor.top + 4}px`;
    style.setProperty("--word-left", `${word.left - editor.left}px`);
  });
  return (
    <>
      <pre class="marks" aria-hidden>
        {text.slice(0, start)}
        <span ref={rest}>{text.slice(start)} </span>
      </pre>
      <ul
        ref={list}
        id="suggestions"
        role="listbox"
        aria-label="Suggestions"
        onMouseDown={(event) => event.preventDefault()}
      >
        {suggestions.map(({ text, note }, i) => (
          <li id={`suggestion-${i}`} role="option" aria-selected={i === chosen} onClick={() => accept(i)}>
            <span class="mono">{text}</span>
            <small>{note}</small>
          </li>
        ))}
      </ul>
    </>
  );
}
