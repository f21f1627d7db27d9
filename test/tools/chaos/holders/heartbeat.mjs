// Preloaded into raftctl. Records that its event loop turns, which tells a raftctl that is starved from one that does not act.
import { appendFileSync } from 'node:fs';

setInterval(() => appendFileSync(process.env.JOURNAL, `beat ${process.env.JOB}\n`), 50).unref();
