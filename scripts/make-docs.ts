import { writeFileSync } from 'node:fs';
import { generatedPages } from './generated-pages.js';

for (const [name, make] of Object.entries(generatedPages)) {
  writeFileSync(new URL(`../${name}`, import.meta.url), await make());
}
