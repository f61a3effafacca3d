export declare function SchemasPage(): import("preact").JSX.Element;
export declare function SchemaPage({ subject, tab }: {
    subject: string;
    tab: string | undefined;
}): import("preact").JSX.Element;
