import { describeLogStore } from '../../support/storage/log-store.contract.js';
import { describeSnapshotStore } from '../../support/storage/snapshot-store.contract.js';
import { SqliteFixture } from '../../support/storage/store-fixture.js';

/** Files take their time on a busy machine. */
describeLogStore('SQLite', () => new SqliteFixture());
describeSnapshotStore('SQLite', () => new SqliteFixture());
