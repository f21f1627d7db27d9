import { expect, it } from '@jest/globals';
import { extraPath } from '../../support/extras/extras.js';
import { describeWithHelm, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { all, one, pathsOf } from '../../support/helm/manifests.js';
import type { Manifest } from '../../support/helm/manifests.js';

const routed = (set: Values['set'] = {}): Manifest[] => render({ variant: 'gateway', set });
const ruleOf = (objects: readonly Manifest[]) => one(objects, 'HTTPRoute').spec.rules[0];
const ingress = { 'ingress.enabled': true, 'ingress.hosts[0].host': 'kv.example.com' };

type Model = new (data: Manifest) => { validate(): void };

async function modelOf(kind: 'HTTPRoute' | 'BackendTLSPolicy'): Promise<Model> {
  const file = extraPath(`@kubernetes-models/gateway-api/gateway.networking.k8s.io/v1/${kind}.js`);
  return ((await import(file)) as Record<typeof kind, Model>)[kind];
}

describeWithHelm('the HTTPRoute', () => {
  it('and its policy satisfy the schemas of the Gateway API', async () => {
    const [HTTPRoute, BackendTLSPolicy] = [await modelOf('HTTPRoute'), await modelOf('BackendTLSPolicy')];
    const validating = (Model: Model, object: Manifest) => () => {
      new Model(object).validate();
    };
    expect(validating(HTTPRoute, one(routed(), 'HTTPRoute'))).not.toThrow();
    expect(validating(BackendTLSPolicy, one(routed(), 'BackendTLSPolicy'))).not.toThrow();
    expect(
      validating(
        HTTPRoute,
        one(routed({ 'httpRoute.parentRefs[0].name': 'a', 'httpRoute.parentRefs[0].port': 0 }), 'HTTPRoute'),
      ),
    ).toThrow('port');
  });

  it.each([true, false])('has the paths of the Ingress with secure=%s', (secure) => {
    const objects = routed({ ...ingress, secure });
    const paths = ruleOf(objects).matches.map(({ path }) => path.value);
    expect([`kv.example.com ${paths.join(' ')}`]).toEqual(pathsOf(objects));
  });

  it('has the paths of the values, and the notes warn of them', () => {
    const set = { secure: false, 'httpRoute.paths[0]': '/' };
    expect(ruleOf(routed(set)).matches).toEqual([{ path: { type: 'PathPrefix', value: '/' } }]);
    expect(renderNotes({ variant: 'gateway', set })).toMatch(/kv\.example\.com\/ +everything.*no authentication/s);
  });

  it('ends no watch, unless the values leave the timeout to the controller', () => {
    expect(ruleOf(routed()).timeouts).toEqual({ request: '0s' });
    expect(ruleOf(routed({ 'httpRoute.requestTimeout': '' })).timeouts).toBeUndefined();
  });

  it('leads to the nodes, which know its hosts, except during a restore', () => {
    const objects = routed({ ...ingress, 'httpRoute.hostnames': '{kv.example.com,*.example.org}', 'service.port': 80 });
    const [{ name, port }] = ruleOf(objects).backendRefs;
    expect(one(objects, 'Service', name).spec.ports).toEqual([
      { name: 'http', port, targetPort: 'http', appProtocol: 'https' },
    ]);
    const { args } = one(objects, 'StatefulSet').spec.template.spec.containers[0];
    expect(args).toContain('--http-hosts=kv.example.com,*.example.org');
    expect(one(routed({ restoring: true }), 'Service', name).spec.selector).toHaveProperty(['raftdb/closed-for']);
  });

  it('has the defaults of a parent, unless the values name others', () => {
    const parentRefs = [{ name: 'public' }, { group: '', kind: 'Service', name: 'mesh' }];
    expect(
      one(render({ file: { httpRoute: { enabled: true, hostnames: ['kv'], parentRefs } } }), 'HTTPRoute').spec,
    ).toMatchObject({
      parentRefs: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'public' }, parentRefs[1]],
    });
  });

  it('needs a Gateway and a host', () => {
    expect(() => routed({ 'httpRoute.parentRefs': 'null' })).toThrow('name a Gateway');
    expect(() => routed({ 'httpRoute.hostnames': 'null' })).toThrow('at least one host');
  });
});

describeWithHelm('the BackendTLSPolicy', () => {
  const policy = (name: string) => ({
    targetRefs: [{ group: '', kind: 'Service', name: 'raftdb-gateway' }],
    validation: {
      hostname: 'raftdb.data.svc.cluster.local',
      caCertificateRefs: [{ group: '', kind: 'ConfigMap', name }],
    },
  });

  it('has the generated CA, or that of the values', () => {
    expect(one(routed(), 'BackendTLSPolicy').spec).toEqual(policy('raftdb-ca'));
    const own = { 'tls.existingSecret': 'own' };
    expect(() => routed(own)).toThrow('httpRoute.caConfigMap');
    expect(one(routed({ ...own, 'httpRoute.caConfigMap': 'ca' }), 'BackendTLSPolicy').spec).toEqual(policy('ca'));
  });

  it.each<Values['set']>([{ secure: false }, { 'tls.mode': 'accept' }])(
    'is absent while a node may lack TLS: %j',
    (set) => {
      expect(all(routed(set), 'BackendTLSPolicy')).toEqual([]);
      expect(one(routed(set), 'Service', 'raftdb-gateway').spec.ports).toMatchObject([{ appProtocol: 'http' }]);
    },
  );
});
