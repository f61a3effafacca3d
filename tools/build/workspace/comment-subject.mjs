// A lint rule: a documentation comment must not begin with a bare prepositional phrase, such as "Of the last request." or
// "By topic.". The reader would have to guess its subject from the name below it.

const PREPOSITION =
  /^(Of|By|For|As|In|From|Like|With|Without|After|Before|At|On|To|Per|Until|Since|While|During|Between|Up to)\b/;

function firstSentenceOf(comment) {
  const text = comment.value.replaceAll(/^\s*\* ?/gm, "").replaceAll(/\s+/g, " ");
  return text.trim().split(/(?<=\.) /)[0];
}

/** A sentence that begins with such a phrase has a comma before its main clause. */
const lacksSubject = (sentence) => PREPOSITION.test(sentence) && !sentence.includes(",");

export const commentSubject = {
  meta: {
    type: "suggestion",
    schema: [],
    messages: {
      subject: 'This comment lacks its subject. Begin with what it describes, as in "The offsets, by topic."',
    },
  },
  create: (context) => ({
    Program() {
      for (const comment of context.sourceCode.getAllComments()) {
        const isDocumentation = comment.type === "Block" && comment.value.startsWith("*");
        if (isDocumentation && lacksSubject(firstSentenceOf(comment)))
          context.report({ loc: comment.loc, messageId: "subject" });
      }
    },
  }),
};
