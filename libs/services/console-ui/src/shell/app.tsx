import type { Session } from "@moldau/console-api";
import { useErrorBoundary, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Announcements } from "../parts/announcements";
import { Badge, Heading, type Parent, Problem } from "../parts/basics";
import { READ_ONLY } from "../parts/forms";
import { type ApiError, events, followOtherTabs, logOut, problemOf, readSession } from "../state/api";
import { AllowsWrites, useEvent, RunRights } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { Keyboard } from "./keyboard";
import { Login } from "./login";
import { sections } from "./sections";
import { switchTheme } from "./theme";

const RETRY_MS = 2_000;
/** The key under which a tab stores whose its other stored values are. */
const OWNER = "moldau-user";

export function App() {
  const [{ session, error }, setState] = useState<{ session?: Session; error?: ApiError }>({});
  const load = (): void =>
    void readSession().then(
      (session) => {
        // Stored statements can contain data that the next user must not see.
        if (session.user !== sessionStorage.getItem(OWNER)) sessionStorage.clear();
        if (session.user !== null) sessionStorage.setItem(OWNER, session.user);
        setState({ session });
      },
      (error: ApiError) => {
        setState({ error });
        setTimeout(load, RETRY_MS);
      },
    );
  useLayoutEffect(load, []);
  useEvent(events, "session", load);
  useEvent(window, "storage", followOtherTabs);
  // A page that returns from the browser's history has missed those events.
  useEvent(window, "pageshow", followOtherTabs);
  if (session === undefined && error === undefined) return null;
  if (session !== undefined && session.user !== null) return <Shell session={session} />;
  return (
    <main class="card entrance">
      <h1 class="brand">
        <img src="icon.svg" alt="" />
        Moldau
      </h1>
      {error ? <Problem error={error} /> : <Login />}
    </main>
  );
}

function Shell({ session }: { session: Session }) {
  const [path, name, tab] = useRoute().path;
  const section = sections.find((each) => each.path === path);
  const main = useRef<HTMLElement>(null);
  // The keyboard and screen readers start at the top, as they do after a page load.
  useLayoutEffect(() => {
    main.current!.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [path, name]);
  return (
    <div class="shell">
      <aside>
        <a class="brand" href="#/">
          <img src="icon.svg" alt="" />
          Moldau
        </a>
        <nav aria-label="Sections">
          {sections.map((each) => (
            <a key={each.path} href={href([each.path])} aria-current={each === section && "page"}>
              <svg viewBox="0 0 20 20" aria-hidden>
                <path d={each.icon} />
              </svg>
              {each.title}
            </a>
          ))}
        </nav>
        <footer>
          <p class="minor" title={session.allowsWrites ? undefined : READ_ONLY}>
            {session.hasLogins && <strong>{session.user} </strong>}
            <Badge tone={session.allowsWrites ? "accent" : undefined}>
              {session.allowsWrites ? "changes allowed" : "read-only"}
            </Badge>
          </p>
          <button class="quiet" onClick={switchTheme}>
            Theme
          </button>
          <Keyboard />
          {session.hasLogins && (
            <button class="quiet" onClick={() => void logOut()}>
              Log out
            </button>
          )}
        </footer>
      </aside>
      <main ref={main} tabIndex={-1}>
        <AllowsWrites.Provider key={`${path}/${name}`} value={session.allowsWrites}>
          <RunRights.Provider value={session}>
            <Boundary>
              {section?.page(name, tab) ?? (
                <Heading title="No such page" note="The address may be cut off, or be from another release." />
              )}
            </Boundary>
          </RunRights.Provider>
        </AllowsWrites.Provider>
      </main>
      <Announcements />
    </div>
  );
}

/** Shows an exception of a page in its place. The page would otherwise freeze with its last data. */
function Boundary({ children }: Parent) {
  const [problem, setProblem] = useState<ApiError>();
  useErrorBoundary((error) => setProblem(problemOf(error)));
  return problem ? <Problem error={problem} /> : children;
}
