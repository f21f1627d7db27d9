import { readFileSync } from 'node:fs';
import { format, resolveConfig } from 'prettier';
import { parse } from 'yaml';

const page = new URL('../docs/operations/observability.md', import.meta.url);

/** The table follows this line, up to the next heading. */
const mark = '<!-- Made from helm/files/ by `npm run docs:make`; change it there. -->';

interface Rule {
  readonly alert: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string; readonly description: string };
}

/** The text of docs/operations/observability.md, with the table of the chart's alerts. */
export async function alertsPage(): Promise<string> {
  const [before = '', after = ''] = readFileSync(page, 'utf8').split(mark);
  const rows = ['alerts', 'backup-alerts']
    .flatMap((name) => parse(readFileSync(new URL(`../helm/files/${name}.yaml`, import.meta.url), 'utf8')) as Rule[])
    .map(({ alert, labels, annotations: { summary, description } }) => {
      return `| \`${alert}\` | ${labels.severity} | ${markdownOf(`${summary}. ${description}`)} |`;
    });
  const table = ['| alert | severity | meaning and action |', '| --- | --- | --- |', ...rows].join('\n');
  const text = `${before}${mark}\n\n${table}\n${after.slice(after.indexOf('\n## '))}`;
  return format(text, { ...(await resolveConfig(page)), parser: 'markdown' });
}

/** Shows Prometheus's variables as placeholders, and turns the names of pages into links. */
function markdownOf(annotation: string): string {
  return annotation
    .replace(/\{\{ \$(?:labels\.)?(\w+).*?\}\}/g, (_, name: string) => name.toUpperCase())
    .replace(/(?:"([\w ]+)" in )?docs\/([\w/-]+\.md)/g, (_, heading: string | undefined, path: string) =>
      heading === undefined
        ? `[${path}](../${path})`
        : `[${heading}](../${path}#${heading.toLowerCase().replaceAll(' ', '-')})`,
    );
}
