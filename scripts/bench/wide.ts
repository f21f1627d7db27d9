import { command, UsageError } from './command.js';
import { buildsIn } from './compare/builds.js';
import { Build } from './wide/build.js';
import { EtcdStore } from './wide/etcd-store.js';
import { rowsOf } from './wide/feature.js';
import { allFeatures } from './wide/features/all.js';
import { measure } from './wide/measure.js';
import { failureOf, hasFailed, wideTable } from './wide/table.js';
import type { MeasuredRow } from './wide/table.js';

/** A few rows leave time for more turns. */
const REPEAT_WITH_ONLY = 3;

const defaults = { seed: 1, only: '', from: '', repeat: 0, list: false };

/** Times every feature through each interface, beside a reference. */
export const wide = command(defaults, async (flags) => {
  const pattern = patternOf(flags.only);
  const chosen = allFeatures(flags.seed)
    .map((feature) => ({ feature, rows: rowsOf(feature).filter(({ name }) => pattern.test(name)) }))
    .filter(({ rows }) => rows.length > 0);
  if (chosen.length === 0) {
    throw new UsageError(`no row matches "${flags.only}"; --list prints their names`);
  }
  if (flags.list) {
    console.log(chosen.flatMap(({ rows }) => rows.map(({ name }) => name)).join('\n'));
    return null;
  }
  const repeat = flags.repeat || (flags.only === '' ? 1 : REPEAT_WITH_ONLY);
  const checkouts = [...buildsIn(flags.from)];
  const etcd = await EtcdStore.start();
  const builds = await Promise.all(checkouts.map(([name, folder]) => Build.start({ name, folder })));
  const measured: MeasuredRow[] = [];
  try {
    for (const { feature, rows } of chosen) {
      console.log(`${process.uptime().toFixed(0).padStart(4)} s  ${feature.name}`);
      for (const row of await measure(feature, rows, { builds, etcd, repeat })) {
        measured.push(row);
        if (hasFailed(row)) {
          console.error(`FAILED  ${row.name}: ${failureOf(row)}`);
        }
      }
    }
  } finally {
    await Promise.all([etcd, ...builds].map((store) => store.stop()));
  }
  if (measured.some(hasFailed)) {
    process.exitCode = 1;
  }
  return { tables: { 'above 1, raftdb is faster': wideTable(measured) } };
});

function patternOf(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    throw new UsageError(`--only takes a regular expression, not "${text}"`);
  }
}
