// Builds after `npm ci`, so that the program of `bin` runs, and before `npm pack`, so that a package has what its sources say. Where the
// packages for development were left out there is no compiler, and dist/ is brought along.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
let nest;
try {
  nest = require.resolve('@nestjs/cli/bin/nest.js');
} catch {
  nest = undefined;
}
if (nest !== undefined) {
  // Not by `npm run build`: under `npm link` that would look for the script in another folder.
  execFileSync(process.execPath, [nest, 'build'], { stdio: 'inherit' });
  execFileSync(process.execPath, ['scripts/bundle.mjs'], { stdio: 'inherit' });
  execFileSync(process.execPath, ['scripts/build-console.mjs'], { stdio: 'inherit' });
  execFileSync(process.execPath, ['scripts/declare-types.mjs'], { stdio: 'inherit' });
  // An image has the server alone.
  for (const file of ['packages/client/build.mjs', 'packages/cli/build.mjs'].filter(existsSync)) {
    execFileSync(process.execPath, [file], { stdio: 'inherit' });
  }
}
