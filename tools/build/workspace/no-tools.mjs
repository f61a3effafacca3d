const INTO_TOOLS = /(^|\/)tools\/(build|generate|measure|support|verify)(\/|$)/;

/** An ESLint rule. It checks all strings, because a path that is joined at run time escapes the rule for imports. */
export const noTools = {
  create(context) {
    const check = (node, text) => {
      if (INTO_TOOLS.test(text)) context.report({ node, message: "A library must not use a file of tools/." });
    };
    return {
      Literal: (node) => check(node, String(node.value)),
      TemplateElement: (node) => check(node, node.value.raw),
    };
  },
};
