import { existsSync } from 'node:fs';

// The entry of `start:dev` and `start:debug`: .env is optional, and overrides the defaults of start.env.
const file = process.env.RAFTDB_CONFIG ?? (existsSync('.env') ? '.env' : null);
process.argv.splice(2, 0, '--config=start.env', ...(file === null ? [] : [`--config=${file}`]));
await import('./main.js');
