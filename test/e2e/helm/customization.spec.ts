import { expect, it } from '@jest/globals';
import { describeWithHelm, refusal, render, variants } from '../../support/helm/helm.js';
import { all, one } from '../../support/helm/manifests.js';

describeWithHelm('commonAnnotations', () => {
  it.each(variants)('are on every object of the variant %s, beside its own', (variant) => {
    const annotationsOf = (file: object) => render({ variant, file }).map(({ metadata }) => metadata.annotations);
    const commonAnnotations = { 'example.com/owner': 'a: #b', 'example.com/empty': '' };
    expect(annotationsOf({ commonAnnotations })).toEqual(
      annotationsOf({}).map((own) => ({ ...own, ...commonAnnotations })),
    );
  });

  it("yield to an object's own, and restart no pod", () => {
    const file = { commonAnnotations: { tier: 'common' }, service: { annotations: { tier: 'own' } } };
    expect(one(render({ file }), 'Service', 'raftdb').metadata.annotations).toEqual({ tier: 'own' });
    expect(one(render({ file }), 'StatefulSet').spec).toEqual(one(render(), 'StatefulSet').spec);
  });

  it('cannot change the order of the hooks under Argo CD', () => {
    const file = { secure: true, commonAnnotations: { 'argocd.argoproj.io/sync-wave': '-1' } };
    expect(() => render({ file })).toThrow('put it on the Application');
  });
});

describeWithHelm('the other values for platforms', () => {
  it('give every pod the scheduler and the SELinux context', () => {
    const seLinuxOptions = { level: 's0:c1,c2' };
    const file = {
      secure: true,
      backup: { enabled: true },
      schedulerName: 'packing',
      podSecurityContext: { seLinuxOptions },
    };
    const objects = render({ file });
    const pods = [
      ...[one(objects, 'StatefulSet'), ...all(objects, 'Job')].map(({ spec }) => spec.template.spec),
      one(objects, 'CronJob').spec.jobTemplate.spec.template.spec,
      one(objects, 'Pod').spec,
    ];
    expect(pods).toMatchObject(Array(7).fill({ schedulerName: 'packing', securityContext: { seLinuxOptions } }));
  });

  it('give the service a node port and a class, if its type has them', () => {
    expect(one(render({ variant: 'extras' }), 'Service', 'kv').spec).toMatchObject({
      loadBalancerClass: 'example.com/internal',
      ports: [{ nodePort: 30091 }],
    });
    expect(refusal({ 'service.nodePort': 30091 })).toContain('needs service.type: NodePort');
    const set = { 'service.type': 'NodePort', 'service.loadBalancerClass': 'internal' };
    expect(refusal(set)).toContain('needs service.type: LoadBalancer');
  });

  it('add an object as it is, and a string as a template', () => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'own' }, data: { url: '{{ .password }}' } };
    const template = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ include "raftdb.fullname" . }}-own';
    const objects = render({ file: { extraObjects: [object, template] } });
    expect(one(objects, 'ConfigMap', 'own')).toEqual(object);
    expect(one(objects, 'ConfigMap', 'raftdb-own')).toBeDefined();
    expect(refusal({ 'extraObjects[0].kind': 'ConfigMap' })).toContain('apiVersion');
  });

  it.each([
    ['resources.limit.memory', 'limit'],
    ['resources.requests.memmory', 'memmory'],
    ['jobs.resources.request.cpu', 'request'],
    ['affinity.podAntiAffinity.required[0].topologyKey', 'required'],
    ['ingress.tls[0].secret', 'secret'],
    ['podSecurityContext.seLinuxOptions.levels', 'levels'],
  ])('refuse the typo in %s', (path, typo) => {
    const place = path
      .slice(0, path.lastIndexOf(`.${typo}`))
      .replaceAll(/[.[]/g, '/')
      .replace(']', '');
    expect(refusal({ [path]: '1Gi' })).toContain(`at '/${place}': additional properties '${typo}'`);
  });

  it('accept every kind of resource', () => {
    const limits = { cpu: 2, 'ephemeral-storage': '1Gi', 'hugepages-2Mi': '2Mi', 'example.com/device': 1 };
    const nodes = one(render({ file: { resources: { limits } } }), 'StatefulSet');
    expect(nodes.spec.template.spec.containers[0]).toMatchObject({ resources: { limits } });
  });
});
