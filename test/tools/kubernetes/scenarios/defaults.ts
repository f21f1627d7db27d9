import assert from 'node:assert/strict';
import { once } from 'node:events';
import { at } from '../../../../src/shared/lib/assert.js';
import { valuesIn } from '../manual.js';
import { valuesFile } from '../namespace.js';
import type { Namespace } from '../namespace.js';
import { connectSecurely, expectImage, expectRefusal, incarnationOf, installPrevious } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { apply, change, edit } from '../values.js';

const anonymous = 'kubectl exec raftdb-0 -- env -u RAFTDB_TOKEN_FILE raftctl ls';

export const defaults: Scenario = {
  name: 'defaults',
  async run({ shell, steps, writer }) {
    await steps.planned('install without values; follow the notes', async () => {
      const notes = await shell.run(
        'helm install raftdb ./helm --set image.repository="$REPOSITORY" --set-string image.tag="$TAG"',
      );
      await followNotes(shell, notes);
      await expectClosed(shell);
      await connectSecurely({ shell, writer });
    });
  },
};

export const securingUpgrade: Scenario = {
  name: 'open-upgrade',
  needs: ['previous-image', 'previous-chart'],
  async run(context) {
    const { shell, steps, writer, options } = context;
    edit(shell, { secure: undefined });
    await installPrevious(context);
    await writer.connect();
    await writer.check();
    await steps.planned('the upgrade of an open release needs a choice', async () => {
      const before = await incarnationOf(shell);
      await expectRefusal(shell, apply, /set secure: false.*tls\.mode: accept/);
      await expectRefusal(shell, `${apply} --set secure=true`, /has no tokens yet/);
      // As Argo CD does, this renders without `lookup`.
      await shell.run(
        `helm template raftdb ./helm --values ${valuesFile} --set tokens.existingSecret=absent --show-only templates/guard-job.yaml | kubectl create --filename -`,
        'kubectl wait job/raftdb-guard --for=condition=Failed --timeout=2m',
      );
      assert.match(await shell.run('kubectl logs job/raftdb-guard'), /set secure: false.*tls\.mode: accept/);
      assert.equal(await incarnationOf(shell), before);
    });
    await steps.planned('upgrade, and accept TLS and tokens', async () => {
      await change(shell, valuesIn('kubernetes#Secure a running release'));
      await expectImage(shell, options.image);
      await shell.run(anonymous);
    });
    await steps.planned('require both', async () => {
      await connectSecurely(context);
      await change(shell, { tls: undefined });
      await expectClosed(shell);
    });
    await steps.planned('a secure release need not say so', () => change(shell, { secure: undefined }));
  },
};

/** Three commands lead to the first `curl`, and the explorer responds. */
async function followNotes(shell: Namespace, notes: string): Promise<void> {
  const commands = /(?<=leave this running:)[^]*?\/key\/foo$/m.exec(notes)?.[0].match(/(?<=^ {2})\S.*/gm) ?? [];
  assert.equal(
    commands.findIndex((command) => command.startsWith('curl')),
    3,
  );
  const forwarding = shell.start(`exec ${at(commands, 0)}`);
  try {
    await Promise.race([once(forwarding.stdout, 'data'), once(forwarding, 'exit')]);
    assert.match(await shell.run(commands.slice(1).join(' && ')), /\{"foo":"bar"\}$/);
    assert.match(await shell.run('curl --fail --location --cacert ca.crt https://localhost:8091/docs'), /<html/);
  } finally {
    forwarding.kill();
  }
}

async function expectClosed(shell: Namespace): Promise<void> {
  assert.match(await shell.refused(anonymous), /requires a valid token/);
  await shell.refused('kubectl exec writer -- raftctl --endpoints http://raftdb:8091 --timeout 2s ls');
}
