import { expect, it } from '@jest/globals';
import { whyPrefixIsOpen, whyRuleIsDoubtful } from './open-prefix.js';

it.each(['tenants/1', 'shop', 'магазин', '店', '\u{20BB7}', 'tenants/١', 'cafe\u0301', 'हिंदी', 'team/🚀'])(
  'a name can go on after %s',
  (prefix) => {
    expect(whyPrefixIsOpen(prefix)).toContain(`"${prefix}/"`);
    expect(whyRuleIsDoubtful(prefix)).toBe(whyPrefixIsOpen(prefix));
  },
);

it.each(['shop/', 'shop:', 'shop.', 'shop-', 'shop_', 'shop|', 'shop=', 'shop\n', '店、'])(
  '%j ends with a separator',
  (prefix) => {
    expect([whyPrefixIsOpen(prefix), whyRuleIsDoubtful(prefix)]).toEqual([null, null]);
  },
);

it.each(['*', 'shop/*', 'tenants/*/config/'])('the rule %s expects a wildcard', (prefix) => {
  expect(whyRuleIsDoubtful(prefix)).toContain('not a wildcard');
});
