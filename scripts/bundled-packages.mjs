/** The packages that are in a bundle: nobody finds them in node_modules/, so their licences and a list of them go with it. */
import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The innermost package that a file belongs to. */
const packageFolder = /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/;
const licenceFile = /^(licen[cs]e|copying|notice)/i;

/**
 * @param metafile - Of esbuild: only packages count of which something is left in the outputs.
 * @param others - Folders of packages whose files lie beside the bundle.
 * @returns Name, version, licence and the texts of the licences of each package, by name.
 */
export function bundledPackages(metafile, others) {
  const used = Object.values(metafile.outputs).flatMap(({ inputs }) =>
    Object.entries(inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : [])),
  );
  return packagesOf(used, others);
}

/** Like {@link bundledPackages}, from the paths of the bundled modules. */
export async function packagesOf(used, others) {
  const folders = new Set([...used.flatMap((path) => packageFolder.exec(path) ?? []), ...others]);
  const packages = new Map();
  for (const folder of folders) {
    const found = await readPackage(folder);
    packages.set(`${found.name}@${found.version}`, found);
  }
  return [...packages.entries()].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, each]) => each);
}

async function readPackage(folder) {
  const { name, version, license, author } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
  if (name === undefined || version === undefined || typeof license !== 'string') {
    throw new Error(`${folder} does not say its name, version and licence`);
  }
  const files = (await readdir(folder)).filter((file) => licenceFile.test(file)).sort();
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  // Some packages name their licence and leave its text out.
  return { name, version, license, texts: texts.length > 0 ? texts : [`Copyright: ${author?.name ?? author ?? name}`] };
}

/** What whoever passes the bundle on has to pass on with it. */
export function licencesOf(packages) {
  const line = '-'.repeat(80);
  const parts = packages.map(({ name, version, license, texts }) =>
    [line, `${name} ${version} (${license})`, line, ...texts.map((text) => text.replace(/\r\n/g, '\n').trim())].join(
      '\n\n',
    ),
  );
  return ['The files of this folder contain these packages.', ...parts, ''].join('\n\n');
}

/** A list in the form of CycloneDX, for programs that look for packages with known faults. */
export function materialsOf(packages) {
  const components = packages.map(({ name, version, license }) => ({
    type: 'library',
    name,
    version,
    licenses: [{ expression: license }],
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
  }));
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, components }, null, 2)}\n`;
}
