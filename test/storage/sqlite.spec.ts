import { describeLogStore } from './log-store.contract.js';
import { describeSnapshotStore } from './snapshot-store.contract.js';
import { SqliteFixture } from './store-fixture.js';

/** Files take their time on a busy machine. */
describeLogStore('SQLite', () => new SqliteFixture());
describeSnapshotStore('SQLite', () => new SqliteFixture());
