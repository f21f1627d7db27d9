import { mean } from '../figures.js';
import type { Comparison } from './ratios.js';

/** In pixels. */
const layout = { width: 720, margin: 16, top: 68, barLeft: 170, barWidthMax: 470, row: 20, heading: 36 };

/** An SVG bar chart of the rates. It has a background of its own, so that dark pages show it too. */
export function chartOf(comparison: Comparison, caption: string): string {
  const { width, margin } = layout;
  const groups: string[] = [];
  let height = layout.top;
  for (const [workload, systems] of Object.entries(comparison)) {
    groups.push(`<text x="${margin}" y="${height + 22}" font-weight="bold">${escaped(workload)}</text>`);
    groups.push(...barsOf(systems, height + layout.heading + 4));
    height += layout.heading + layout.row * Object.keys(systems).length;
  }
  height += margin;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" font-family="sans-serif" font-size="12" fill="#1f2328">`,
    '<title>Requests per second</title>',
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    `<text x="${margin}" y="26" font-size="16" font-weight="bold">Requests per second</text>`,
    `<text x="${margin}" y="45">${escaped(caption)}</text>`,
    `<text x="${margin}" y="61">Bars are means, lines the range of the rounds. Each workload has its own scale.</text>`,
    ...groups,
    '</svg>\n',
  ].join('\n');
}

function barsOf(systems: Comparison[string], top: number): string[] {
  const { barLeft, barWidthMax, row } = layout;
  const highest = Math.max(...Object.values(systems).flatMap((blocks) => blocks.map(({ perSecond }) => perSecond)));
  const widthOf = (rate: number): number => Math.round((barWidthMax * rate) / highest);
  return Object.entries(systems).flatMap(([name, blocks], place) => {
    const rates = blocks.map(({ perSecond }) => perSecond);
    const [left, right] = [barLeft + widthOf(Math.min(...rates)), barLeft + widthOf(Math.max(...rates))];
    const middle = top + place * row;
    return [
      `<text x="${barLeft - 8}" y="${middle + 4}" text-anchor="end">${escaped(name)}</text>`,
      `<rect x="${barLeft}" y="${middle - 7}" width="${widthOf(mean(rates))}" height="14" fill="${place === 0 ? '#2f81f7' : '#afb8c1'}"/>`,
      `<path d="M${left} ${middle}H${right}" stroke="#1f2328"/>`,
      `<text x="${right + 6}" y="${middle + 4}">${Math.round(mean(rates)).toLocaleString('en-US')}</text>`,
    ];
  });
}

function escaped(text: string): string {
  return text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}
