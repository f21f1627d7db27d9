import type { Command } from 'commander';
import { durationMs } from '../../../client/src/duration.js';
import { listJobs } from '../../../client/src/index.js';
import type { JobStatus } from '../../../client/src/index.js';
import { defaultJobPrefix } from '../../../client/src/jobs/job-list.js';
import { recordSuffix } from '../../../client/src/jobs/job-record.js';
import {
  lostRunText,
  noReplicaText,
  notesOn,
  runStateOf,
  unfinishedRunText,
} from '../../../client/src/jobs/job-texts.js';
import { RunRequest } from '../../../client/src/jobs/run-request.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { Doubts } from '../confirm.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { jobsHelp, runJobHelp } from '../help/locks.js';
import { shortened } from '../output/output.js';
import { tableOf } from '../output/table.js';

interface JobsFlags {
  readonly check?: true;
  readonly grace?: string;
  readonly yes?: true;
}

export function addJobCommands(program: Command): void {
  program
    .command('jobs [prefix]')
    .description(`list the scheduled jobs, by default those under ${defaultJobPrefix}`)
    .option('--check', 'exit with 1 if a job is overdue or its run is lost, and with 3 if there is none')
    .option('--grace <time>', 'how long a run may be due without a success (default: 1h)')
    .addHelpText('after', jobsHelp)
    .action(withClient<JobsFlags>(list))
    .command('run <name>')
    .description('request a manual run, which does not affect the schedule')
    .option('-y, --yes', 'do not ask before adding a run behind an unfinished one')
    .addHelpText('after', runJobHelp)
    .action(withClient<JobsFlags>(requestRun));
}

async function list({ client, output, options }: Context<JobsFlags>, prefix = defaultJobPrefix): Promise<void> {
  const graceMs = options.grace === undefined ? undefined : durationMs('--grace', options.grace);
  const jobs = await listJobs(client, prefix, { graceMs });
  await output.result(jobs, () => (jobs.length === 0 ? '' : tableOf(head, jobs.map(rowOf))));
  if (jobs.length === 0) {
    const message = `No job begins with ${JSON.stringify(prefix)}. Pass the prefix of the jobs, including any namespace.`;
    if (options.check) {
      throw new CommandFailure(message, exitCodes.notFound);
    }
    output.note(message);
  }
  const problems = [
    ...jobs.filter((job) => job.lost).map(lostText),
    ...jobs.filter((job) => job.overdue).map(overdueText),
  ];
  if (options.check && problems.length > 0) {
    throw new CommandFailure(problems.join('\n'));
  }
}

const head = ['JOB', 'SCHEDULE', 'LAST RUN', 'STATUS', 'REPLICA', 'NEXT RUN', 'HOLDER', 'ERROR'];

function rowOf(job: JobStatus): (string | null | undefined)[] {
  const { name, cron, timeZone, run, nextDueAt, holder } = job;
  const schedule = cron === null ? null : `${cron} ${timeZone ?? ''}`;
  const [last, next] = [run?.dueAt, nextDueAt].map((time) => time && withoutMilliseconds(time));
  return [name, schedule, last, statusOf(job), run?.host, next, holder, run?.error].map(
    (cell, column) => cell && (column === 0 ? cell : shortened(cell)),
  );
}

function statusOf(job: JobStatus): string {
  const { run, nextDueAt, triggered, overdue } = job;
  if (nextDueAt === null) {
    return 'invalid record';
  }
  const notes = [
    ...(run === null ? [] : notesOn(run, withoutMilliseconds)),
    triggered && 'run requested',
    overdue && 'overdue',
  ];
  return [runStateOf(job), ...notes.filter((note) => note !== false)].join(', ');
}

function lostText({ name }: JobStatus): string {
  return `${JSON.stringify(name)} has a lost run. ${lostRunText}`;
}

function overdueText({ name, owedSince, nextDueAt, holder }: JobStatus): string {
  const job = JSON.stringify(name);
  if (nextDueAt === null) {
    return `${job} has an invalid record. If ${JSON.stringify(name + recordSuffix)} belongs to no job, pass a prefix that excludes it.`;
  }
  const problem = `${job} has been due since ${withoutMilliseconds(owedSince ?? nextDueAt)} without a success.`;
  const folder = JSON.stringify(`${name}/`);
  return holder === null
    ? `${problem} No replica holds it. If the job was removed, delete the keys under ${folder}.`
    : problem;
}

function withoutMilliseconds(time: string): string {
  return time.replace(/\.\d+Z$/, 'Z');
}

async function requestRun(context: Context<JobsFlags>, name = ''): Promise<void> {
  const { client, output, options } = context;
  if (options.check !== undefined || options.grace !== undefined) {
    throw new CommandFailure('`jobs run` takes neither --check nor --grace.', exitCodes.wrongUse);
  }
  const request = new RunRequest(client, name);
  let result = await request.send({ addsRun: false });
  if (result.kind === 'unfinished') {
    const doubts = new Doubts(context);
    // A script relies on its request being queued, whatever the job is doing at that moment.
    doubts.suspect(unfinishedRunText(result.unfinished, withoutMilliseconds));
    await doubts.settle();
    result = await request.send({ addsRun: true });
  }
  if (result.kind === 'missing') {
    const message = `No job is named ${JSON.stringify(name)}. Use its full name, as \`raftctl jobs\` shows it.`;
    throw new CommandFailure(message, exitCodes.notFound);
  }
  if (result.kind !== 'requested') {
    throw new CommandFailure('The record of the job keeps changing. Nothing was requested.', exitCodes.refused);
  }
  if (result.job.holder === null) {
    output.note(noReplicaText);
  }
  await output.result({ name, triggered: true }, () => `Requested a run of ${name}`);
}
