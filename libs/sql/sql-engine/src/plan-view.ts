// Chooses the semantics of a new view. It gets the current semantics, unless it is valid, or can be stored, only with those of an
// earlier release. "Former meanings" are the text formats and time zones of release 0.5. "Extended forms" are the constructs that
// release 0.6 lacks or evaluates differently.
import { MeaningError, planView, type Source, SqlError, type StatementOf, type ViewPlan } from "@moldau/sql";
import { keepsEarlierFormat } from "./command-formats";
import { contextOfView, type Session } from "./session";

type CreateView = StatementOf<"createView">;

interface PlannedView {
  readonly plan: ViewPlan;
  readonly hasFormerMeanings: boolean;
  readonly isExtended: boolean;
}

/** The command version of a view with extended forms. A server of release 0.6 stops at such a command. */
const EXTENDED_FORMS_VERSION = 5;
const FORMER_FORMS =
  "This view ignores the order of its subqueries, and its GENERATE_SERIES returns one array, as in release 0.6.";

/**
 * Plans a view with the extended forms if it uses any, and if no server of release 0.6 may have to run it. Otherwise, or if it
 * is invalid with them, the view gets the semantics of release 0.6, with a warning where its results differ. Trial plans emit
 * no warnings.
 * @throws SqlError
 */
export async function planWithForms(
  statement: CreateView,
  sources: readonly Source[],
  session: Session,
): Promise<PlannedView> {
  const quiet = { ...session, warn: undefined };
  const planned = (isExtended: boolean) => planWithMeanings(statement, sources, session, isExtended);
  const isValidInFormerRelease = () =>
    !statement.hasExtendedSyntax &&
    unlessInvalid(() => planWithMeanings(statement, sources, quiet, false)) !== undefined;
  let trial: ViewPlan;
  try {
    trial = planWithMeanings(statement, sources, quiet, true).plan;
  } catch (error) {
    if (!(error instanceof SqlError) || !isValidInFormerRelease()) throw error;
    session.warn?.(`${error.reason} ${FORMER_FORMS}`);
    return planned(false);
  }
  if (
    (trial.hasExtendedForms || trial.hasExtendedSteps) &&
    !(await keepsEarlierFormat(session, EXTENDED_FORMS_VERSION))
  )
    return planned(true);
  if (!trial.hasExtendedForms) return planned(false);
  const remedy = "Upgrade all SQL servers, and run moldau cluster finalize";
  if (!isValidInFormerRelease())
    throw new SqlError(`A SQL server of release 0.6 would stop at this view. ${remedy} first.`, statement.name.at);
  session.warn?.(`${FORMER_FORMS} ${remedy}. Then create it again.`);
  return planned(false);
}

/** A query that is valid only with the texts and time zones of release 0.5 gets those, with a warning. */
function planWithMeanings(
  statement: CreateView,
  sources: readonly Source[],
  session: Session,
  isExtended: boolean,
): PlannedView {
  const planned = (hasFormerMeanings: boolean) => ({
    plan: planView(statement, sources, contextOfView(session, hasFormerMeanings), { isExtended }),
    hasFormerMeanings,
    isExtended,
  });
  if (sources.some((source) => source.hasFormerMeanings)) return planned(true);
  try {
    return planned(false);
  } catch (error) {
    if (!(error instanceof SqlError) || error instanceof MeaningError) throw error;
    const former = unlessInvalid(() => planned(true));
    if (former === undefined || former.plan.hasLaterForms() || former.plan.hasExtendedForms) throw error;
    session.warn?.(`${error.reason} This view has the time zones of Java, and the texts of ksqlDB.`);
    return former;
  }
}

function unlessInvalid<T>(plan: () => T): T | undefined {
  try {
    return plan();
  } catch (error) {
    if (error instanceof SqlError && !(error instanceof MeaningError)) return undefined;
    throw error;
  }
}
