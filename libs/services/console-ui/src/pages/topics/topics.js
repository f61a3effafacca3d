import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { printQuantity } from "@moldau/console-api";
import { Badge, Facts, Heading, Link, Problem, Tabs } from "../../parts/basics";
import { useObstacle } from "../../parts/forms";
import { InternalSwitch, List } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { href, setQuery, useRoute } from "../../state/route";
import { byteRate, bytes, count, perSecond, UNKNOWN } from "../../text/units";
import { Configs } from "../configs";
import { groupList } from "../groups";
import { uploadLag } from "../object-store";
import { titleOf } from "../pipeline/stage-text";
import { ProduceDialog } from "../records/produce";
import { Records } from "../records/records";
import { Skew } from "./skew";
import { CreateTopic, denialOf, TopicChanges } from "./topic-changes";
function Trouble({ offline, underReplicated }) {
    if (offline > 0)
        return _jsxs(Badge, { tone: "bad", children: [offline, " offline"] });
    return underReplicated > 0 ? _jsxs(Badge, { tone: "warn", children: [underReplicated, " under-replicated"] }) : null;
}
const rate = (value) => (value === 0 ? _jsx("span", { class: "muted", children: "idle" }) : byteRate(value));
export const topicList = {
    name: "topics",
    params: {},
    empty: (_jsxs(_Fragment, { children: ["No topics yet. ", _jsx("code", { children: "moldau topic create orders" }), " makes one."] })),
    keyOf: ({ name }) => name,
    columns: [
        {
            title: "Topic",
            look: "long",
            sort: "name",
            cell: (topic) => (_jsxs(_Fragment, { children: [_jsx(Link, { to: ["topics", topic.name] }), " ", _jsx(Trouble, { ...topic }), topic.owner && _jsx("small", { children: titleOf(topic.owner) })] })),
        },
        { title: "Partitions", look: "number minor", sort: "partitions", cell: ({ partitions }) => count(partitions) },
        { title: "Replicas", look: "number minor", cell: ({ replicas }) => replicas },
        { title: "Records", look: "number minor", cell: ({ records }) => count(records) },
        {
            title: "Size",
            look: "number",
            sort: "sizeBytes",
            cell: ({ load, remote }) => (_jsxs(_Fragment, { children: [bytes(load?.sizeBytes), remote && _jsxs("small", { children: [bytes(remote.sizeBytes), " remote"] })] })),
        },
        { title: "In", look: "number", sort: "bytesIn", cell: ({ load }) => rate(load?.bytesIn) },
        { title: "Out", look: "number minor", sort: "bytesOut", cell: ({ load }) => rate(load?.bytesOut) },
    ],
};
export function TopicsPage() {
    const internal = useRoute().query.internal === "true";
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Topics", note: "Sizes include all replicas. Rates are of the last ten seconds.", children: _jsx(CreateTopic, {}) }), _jsx(List, { ...topicList, params: { internal }, sort: "bytesIn", children: _jsx(InternalSwitch, { title: "The topics of services and streams applications, and names that begin with an underscore", children: "Internal topics" }) })] }));
}
const partitionColumns = [
    { title: "Partition", cell: ({ partition }) => partition },
    {
        title: "Leader",
        cell: ({ leader }) => (leader < 0 ? _jsx(Badge, { tone: "bad", children: "none" }) : _jsx(Link, { to: ["nodes", leader] })),
    },
    {
        title: "Replicas",
        look: "long",
        cell: ({ replicas, isr }) => replicas.map((id) => (isr.includes(id) ? _jsx(Badge, { children: id }) : _jsxs(Badge, { tone: "warn", children: [id, " out of sync"] }))),
    },
    { title: "Start offset", look: "number minor", cell: ({ start }) => count(start) },
    { title: "End offset", look: "number", cell: ({ end }) => count(end) },
];
const consumerColumns = groupList.columns.filter(({ title }) => title !== "Topics");
/** Time and size limit the log only if old segments are deleted. */
function retentionOf({ cleanup, retentionMs, retentionBytes }) {
    if (!cleanup.includes("delete"))
        return cleanup.includes("compact") ? "latest per key" : "no limit";
    const limits = [
        retentionMs !== "-1" && (printQuantity(retentionMs, { unit: "ms", unlimited: null }) ?? `${retentionMs} ms`),
        !retentionBytes.startsWith("-") &&
            `${printQuantity(retentionBytes, { unit: "bytes", unlimited: null }) ?? `${retentionBytes} B`} per partition`,
    ];
    return limits.filter(Boolean).join(" or ") || "no limit";
}
export function TopicPage({ topic, tab }) {
    const { data, error } = useRead("topic", { topic });
    const { load, policy, remote } = data ?? {};
    const { produce } = useRoute().query;
    const whyNoProduce = useObstacle(data && denialOf(data, "Write"));
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Topics", title: topic, children: data && (_jsxs("div", { class: "buttons", children: [_jsx(Trouble, { ...data }), _jsx("a", { href: href(["traces"], { topic }), children: "Traces" }), _jsx("a", { href: href(["pipeline"], { topic }), children: "Before and after" }), _jsx(TopicChanges, { topic: data }), _jsx("button", { class: whyNoProduce === undefined ? "primary" : undefined, "aria-keyshortcuts": "p", disabled: whyNoProduce !== undefined, title: whyNoProduce, onClick: () => setQuery({ produce: "new" }), children: "Produce" })] })) }), _jsx(Problem, { error: error }), (data || !error) && (_jsxs(_Fragment, { children: [_jsx(Facts, { of: {
                            Records: count(data?.records),
                            ...(remote
                                ? {
                                    "Local size": bytes(load?.sizeBytes),
                                    "Remote size": bytes(remote.sizeBytes),
                                    "Upload lag": uploadLag(remote),
                                }
                                : { Size: bytes(load?.sizeBytes) }),
                            Partitions: count(data?.partitions),
                            Replicas: count(data?.replicas),
                            "Records in": perSecond(load?.recordsIn),
                            "Bytes out": byteRate(load?.bytesOut),
                            "Cleanup policy": policy ? policy.cleanup.join(", ") || "none" : UNKNOWN,
                            Retention: policy ? retentionOf(policy) : UNKNOWN,
                        } }), _jsx(Tabs, { base: ["topics", topic], current: tab, of: {
                            Records: _jsx(Records, { topic: topic, whyNoProduce: whyNoProduce }),
                            Consumers: (_jsx(List, { name: "consumers", noun: "groups", params: { topic }, columns: consumerColumns, keyOf: ({ id }) => id, empty: "No group reads this topic. Consumers without a group are not listed." })),
                            Partitions: (_jsx(List, { name: "partitions", params: { topic }, columns: partitionColumns, empty: "No partitions." })),
                            Skew: _jsx(Skew, { topic: topic, whyNoRead: data && denialOf(data, "Read") }),
                            Configuration: _jsx(Configs, { type: "topic", name: topic }),
                        } })] })), produce && data && whyNoProduce === undefined && _jsx(ProduceDialog, { topic: topic, from: produce }, produce)] }));
}
//# sourceMappingURL=topics.js.map