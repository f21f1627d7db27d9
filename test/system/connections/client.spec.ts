import { testClientCuts } from '../../support/connections/client-cuts.js';
import { describeWithProc } from '../../support/connections/open-connections.js';

describeWithProc('an application of the client', () => {
  testClientCuts({
    calls: ['done'],
    watch: ['done'],
    lock: ['done'],
    backup: ['done', 'UNREACHABLE'],
    restore: ['done'],
    'refused upload': ['VALUE_TOO_LARGE', 'OUTCOME_UNKNOWN'],
  });
});
