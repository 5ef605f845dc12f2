#!/usr/bin/env node
// Uses the npm package @kubernetes/client-node as programs do, and prints what it observed.
//
//   KUBECONFIG=... NAMESPACE=default javascript_client
//
// Nothing is retried here: the API must answer, whichever node fails.
import * as k8s from '@kubernetes/client-node';

const namespace = process.env.NAMESPACE;
const PATIENCE_MS = 60_000;
const OBJECTS = 200;
const WRITERS = 4;

const config = new k8s.KubeConfig();
config.loadFromDefault();
const core = config.makeApiClient(k8s.CoreV1Api);
const objects = k8s.KubernetesObjectApi.makeApiClient(config);

const configMap = (name, data = {}, labels = {}) => ({
  apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace, labels }, data,
});

async function until(what, condition) {
  const deadline = Date.now() + PATIENCE_MS;
  while (!(await condition())) {
    if (Date.now() > deadline) throw new Error(`not within ${PATIENCE_MS} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** The code with which the API refuses a call. */
async function codeOf(answer) {
  try {
    await answer;
    return 'accepted';
  } catch (error) {
    if (error.code === undefined) throw error;
    return error.code;
  }
}

async function useTypedClient() {
  const name = 'typed';
  await core.createNamespacedConfigMap({ namespace, body: configMap(name, { a: '1' }) });
  console.log('a second create:', await codeOf(core.createNamespacedConfigMap({ namespace, body: configMap(name) })));

  const patch = async (type, body, more = {}) => {
    const changed = await core.patchNamespacedConfigMap(
      { name, namespace, body, ...more }, k8s.setHeaderOptions('Content-Type', type));
    console.log(`${type}:`, JSON.stringify(changed.data));
  };
  await patch(k8s.PatchStrategy.JsonPatch, [{ op: 'replace', path: '/data/a', value: '2' }]);
  await patch(k8s.PatchStrategy.MergePatch, { data: { a: null, b: '3' } });
  await patch(k8s.PatchStrategy.StrategicMergePatch, { data: { c: '4' } });
  await patch(k8s.PatchStrategy.ServerSideApply, configMap(name, { b: '5' }), { fieldManager: 'node', force: true });
  const old = await core.readNamespacedConfigMap({ name, namespace });
  await core.replaceNamespacedConfigMap({ name, namespace, body: { ...old, data: {} } });
  console.log('an old version:', await codeOf(core.replaceNamespacedConfigMap({ name, namespace, body: old })));
  await core.deleteNamespacedConfigMap({ name, namespace });
  console.log('after the deletion:', await codeOf(core.readNamespacedConfigMap({ name, namespace })));
}

async function useCustomResources() {
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: 'leaves.example.net' },
    spec: {
      group: 'example.net', scope: 'Namespaced', names: { plural: 'leaves', kind: 'Leaf' },
      versions: [{
        name: 'v1', served: true, storage: true, subresources: { status: {} },
        schema: { openAPIV3Schema: { type: 'object', properties: {
          spec: { type: 'object', properties: { size: { type: 'integer' } } },
        } } },
      }],
    },
  };
  await objects.create(definition);
  await until('the definition is established', async () => (await objects.read(definition)).status?.conditions
    ?.some(({ type, status }) => type === 'Established' && status === 'True'));
  const custom = { apiVersion: 'example.net/v1', kind: 'Leaf', metadata: { name: 'leaf', namespace } };
  const made = await objects.create({ ...custom, spec: { size: 1 } });
  await objects.patch({ ...custom, spec: { size: 2 } }, undefined, undefined, 'node', true,
    k8s.PatchStrategy.ServerSideApply);
  await objects.replace({ ...(await objects.read(custom)), spec: { size: 3 } });

  const seen = [];
  const path = `/apis/example.net/v1/namespaces/${namespace}/leaves`;
  const watch = await new k8s.Watch(config).watch(path, { resourceVersion: made.metadata.resourceVersion },
    (type, object) => seen.push(`${type} ${object.spec.size}`), () => {});
  await objects.delete(custom);
  await until('the watch has seen the deletion', () => seen.at(-1)?.startsWith('DELETED'));
  watch.abort();
  console.log('custom resource:', seen.join(', '));
  await objects.delete(definition);
}

async function writeAndObserve() {
  const labelSelector = 'part';
  const informer = k8s.makeInformer(config, `/api/v1/namespaces/${namespace}/configmaps`,
    () => core.listNamespacedConfigMap({ namespace, labelSelector }), labelSelector);
  informer.on('error', (error) => { if (error.name !== 'AbortError') throw error; });
  await informer.start();

  let next = 0;
  const write = async () => {
    while (next < OBJECTS) {
      const name = `part-${next++}`;
      await core.createNamespacedConfigMap({ namespace, body: configMap(name, { count: '0' }, { part: 'a' }) });
      const found = await core.readNamespacedConfigMap({ name, namespace });
      found.data.count = '1';
      await core.replaceNamespacedConfigMap({ name, namespace, body: found });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));

  const found = [];
  for (let _continue; ;) {
    const page = await core.listNamespacedConfigMap({ namespace, labelSelector, limit: 60, _continue });
    found.push(...page.items);
    _continue = page.metadata._continue;
    if (!_continue) break;
  }
  const changed = found.filter(({ data }) => data.count === '1').length;
  console.log(`written: ${OBJECTS}, found: ${found.length}, changed: ${changed}`);
  const versions = (items) => items.map(({ metadata }) => metadata.resourceVersion).sort().join();
  await until('the informer has seen every change', () => versions(informer.list()) === versions(found));
  await core.deleteCollectionNamespacedConfigMap({ namespace, labelSelector });
  await until('the informer has seen every deletion', () => informer.list().length === 0);
  await informer.stop();
  console.log('the informer has seen everything');
}

await useTypedClient();
await useCustomResources();
await writeAndObserve();
