import { SqliteDamageFixture } from '../../support/storage/damage-fixture.js';
import { describeLogStore } from '../../support/storage/log-store.contract.js';
import { describeProtection } from '../../support/storage/protection.contract.js';
import { describeSnapshotStore } from '../../support/storage/snapshot-store.contract.js';
import { encrypted, SqliteFixture } from '../../support/storage/store-fixture.js';

/** Files take their time on a busy machine. */
describeLogStore('SQLite', () => new SqliteFixture());
describeSnapshotStore('SQLite', () => new SqliteFixture());
describeLogStore('SQLite with a key', () => encrypted(new SqliteFixture()));
describeSnapshotStore('SQLite with a key', () => encrypted(new SqliteFixture()));
describeProtection('SQLite', () => new SqliteDamageFixture());
