import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { makeProgram } from '../../../packages/cli/src/program.js';
import { raftd } from '../cluster/node-process.js';
import { isObject } from './shapes.js';

const entryPoints = ['raftdb-client', 'raftdb-client/testing', 'raftdb-client/nestjs'];

/** The flags and variables of raftd, the flags of raftctl, the exports of the client and the values of the chart, sorted. */
export async function publicNames(): Promise<string[]> {
  const { output: help } = await raftd(['--help', 'all']);
  const names = [
    ...[...flagsIn(help), ...(help.match(/RAFTDB_[A-Z_]+/g) ?? [])].map((name) => `raftd ${name}`),
    ...raftctlFlags(await makeProgram('0.0.0'), []),
    ...entryPoints.flatMap((entry) => exportsOf(entry).map((name) => `${entry} ${name}`)),
    ...pathsOf(parse(readFileSync('helm/values.yaml', 'utf8')), 'values'),
  ];
  return [...new Set(names)].sort();
}

function flagsIn(help: string): string[] {
  return help.match(/(?<=^ {2}(?:-\w, )?)--[a-z\d-]+/gm) ?? [];
}

/** Every command has `--help`, so this also lists the commands and their aliases. */
function raftctlFlags(command: Awaited<ReturnType<typeof makeProgram>>, path: readonly string[]): string[] {
  return [
    ...flagsIn(command.helpInformation()).map((flag) => `raftctl ${path.join(' ')} ${flag}`),
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((name) => raftctlFlags(child, [...path, name])),
    ),
  ];
}

/** In a process of its own, because Jest's `require` cannot load Nest, which is an ES module. */
function exportsOf(entry: string): string[] {
  const script = `JSON.stringify(Object.keys(require('${entry}')))`;
  return JSON.parse(execFileSync(process.execPath, ['--print', script], { encoding: 'utf8' })) as string[];
}

function pathsOf(value: unknown, path: string): string[] {
  const members = isObject(value) ? Object.entries(value) : [];
  return [path, ...members.flatMap(([key, member]) => pathsOf(member, `${path}.${key}`))];
}
