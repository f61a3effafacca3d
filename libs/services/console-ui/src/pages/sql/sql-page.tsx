import { Heading, Tabs } from "../../parts/basics";
import { Queries } from "./queries";
import { Workbench } from "./workbench";

export function SqlPage({ tab }: { tab: string | undefined }) {
  return (
    <>
      <Heading title="SQL" note="Query any topic, and keep streams and tables up to date with persistent queries." />
      <Tabs base={["sql"]} current={tab} of={{ Editor: <Workbench />, Queries: <Queries /> }} />
    </>
  );
}
