/** Bodies of `POST /txn` to try, on an empty store in this order. */
export const transactionExamples = {
  prepare: {
    summary: 'Create two accounts and a setting',
    value: {
      then: [
        { op: 'put', key: 'accounts/alice', value: 100 },
        { op: 'put', key: 'accounts/bob', value: 20 },
        { op: 'put', key: 'config/pool', value: 10 },
      ],
    },
  },
  transfer: {
    summary: 'Transfer 30 between two accounts if neither has changed',
    value: {
      if: [
        { key: 'accounts/alice', value: 100 },
        { key: 'accounts/bob', value: 20 },
      ],
      then: [
        { op: 'put', key: 'accounts/alice', value: 70 },
        { op: 'put', key: 'accounts/bob', value: 50 },
      ],
      else: [{ op: 'list', prefix: 'accounts/' }],
    },
  },
  publish: {
    summary: 'Publish a configuration of several keys at once',
    value: {
      then: [
        { op: 'put', key: 'config/pool', value: 50 },
        { op: 'put', key: 'config/url', value: 'db-02:5432' },
        { op: 'deletePrefix', prefix: 'config/draft/' },
      ],
    },
  },
  rollBack: {
    summary: 'Roll back a key unless another client has changed it',
    description: '`GET /key/config/pool?revision=1` returns the value that the key had at revision 1.',
    value: {
      if: [{ key: 'config/pool', value: 50 }],
      then: [{ op: 'put', key: 'config/pool', value: 10 }],
      else: [{ op: 'get', key: 'config/pool' }],
    },
  },
};
