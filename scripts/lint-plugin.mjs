// The project's own rules for oxlint. `.oxlintrc.json` says where each applies.
import { TextRange, TSDocParser } from '@microsoft/tsdoc';

export default {
  meta: { name: 'raftdb' },
  rules: {
    'propose-by-gateway': forbid(
      "MemberExpression[property.name=/^propose(Own)?$/]:matches([object.name='raft'], [object.property.name='raft'])",
      'Use the Gateway: it checks the feature level and requires a handler for every result.',
    ),
    'synchronous-core': forbid(':function[async=true], AwaitExpression', 'The core is synchronous.'),
    // eslint-plugin-tsdoc would install ESLint and a second version of TypeScript for this.
    'tsdoc-syntax': { create: (context) => ({ Program: () => checkDocComments(context) }) },
  },
};

/** A rule that reports each node that matches a selector. */
function forbid(selector, message) {
  return { create: (context) => ({ [selector]: (node) => context.report({ node, message }) }) };
}

const parser = new TSDocParser();

function checkDocComments(context) {
  const { sourceCode } = context;
  const comments = sourceCode.getAllComments().filter(({ type, value }) => type === 'Block' && value.startsWith('*'));
  for (const comment of comments) {
    const { log } = parser.parseRange(TextRange.fromStringRange(sourceCode.text, ...comment.range));
    for (const { textRange, unformattedText } of log.messages) {
      context.report({ loc: sourceCode.getLocFromIndex(textRange.pos), message: unformattedText });
    }
  }
}
