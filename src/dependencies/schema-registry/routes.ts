/** The REST API of Confluent Schema Registry 7. */
import { type Call, flag, idIn, levelIn, schemaIn, versionIn } from './call.ts';
import { RegistryError, refused } from './errors.ts';
import { schemaTypes, type Version } from './state.ts';
import * as subjects from './subjects.ts';

/** Each key lists the query parameters that the route accepts. A string result is sent as it is. */
export const routes: Readonly<Record<string, (call: Call) => unknown>> = {
  'GET /': () => ({}),
  'GET /schemas/types': () => schemaTypes,
  'GET /schemas/ids/{id}?subject&format': (call) => schemaBody(call, idIn(call)),
  'GET /schemas/ids/{id}/schema?subject&format': (call) => schemaBody(call, idIn(call)).schema,
  'GET /schemas/ids/{id}/subjects?deleted': (call) => namesOf(usesOf(call)),
  'GET /schemas/ids/{id}/versions?deleted': (call) =>
    usesOf(call).map(({ subject, version }) => ({ subject, version })),
  'GET /subjects?deleted&subjectPrefix': (call) =>
    namesOf(visible(call)).filter((name) => name.startsWith(call.query.get('subjectPrefix') ?? '')),
  'POST /subjects/{subject}?normalize&deleted&format': lookUp,
  'DELETE /subjects/{subject}?permanent': (call) =>
    subjects.deleteSubject(call.state, call.subject, flag(call, 'permanent')),
  'GET /subjects/{subject}/versions?deleted': (call) => versions(call).map((one) => one.version),
  'POST /subjects/{subject}/versions?normalize': (call) => ({
    id: call.registry.register(call.subject, schemaIn(call, ['id', 'version'])),
  }),
  'GET /subjects/{subject}/versions/{version}?deleted&format': (call) =>
    versionBody(call, named(call)),
  'GET /subjects/{subject}/versions/{version}/schema?deleted&format': (call) =>
    schemaBody(call, named(call).id).schema,
  'GET /subjects/{subject}/versions/{version}/referencedby': (call) =>
    subjects.referrersOf(call.state, named(call)),
  'DELETE /subjects/{subject}/versions/{version}?permanent': (call) =>
    subjects.deleteVersion(call.state, call.subject, versionIn(call), flag(call, 'permanent')),
  'POST /compatibility/subjects/{subject}/versions?normalize&verbose': testCompatibility,
  'POST /compatibility/subjects/{subject}/versions/{version}?normalize&verbose': testCompatibility,
  'GET /config': getConfig,
  'PUT /config': putConfig,
  'DELETE /config': deleteConfig,
  'GET /config/{subject}?defaultToGlobal': getConfig,
  'PUT /config/{subject}': putConfig,
  'DELETE /config/{subject}': deleteConfig,
  'GET /mode': () => ({ mode: 'READWRITE' }),
};

const namesOf = (all: readonly Version[]): string[] =>
  [...new Set(all.map(({ subject }) => subject))].sort();

const visible = (call: Call): Version[] =>
  call.state.versions.filter((one) => !one.isDeleted || flag(call, 'deleted'));

const versions = (call: Call): Version[] =>
  subjects.requireSubject(call.state, call.subject, flag(call, 'deleted'));

function named(call: Call): Version {
  const version = versionIn(call);
  return subjects.requireVersion(versions(call), version);
}

function usesOf(call: Call): Version[] {
  const id = idIn(call);
  return visible(call).filter((one) => one.id === id);
}

function schemaBody({ registry, query }: Call, id: number): { schema: string } {
  const stored = registry.schema(id);
  const { text, serialized = text } = registry.parsed(stored);
  const format = query.get('format');
  if (format && format !== 'serialized') throw refused(`format=${format}`, 'remove it');
  const references = stored.references.map(({ id: _, ...reference }) => reference);
  return {
    ...(stored.type === 'AVRO' ? {} : { schemaType: stored.type }),
    ...(references.length === 0 ? {} : { references }),
    schema: format ? serialized : text,
  };
}

function versionBody(call: Call, { subject, version, id }: Version): object {
  return { subject, version, id, ...schemaBody(call, id) };
}

function lookUp(call: Call): object {
  const among = versions(call);
  const found = call.registry.find(schemaIn(call), among);
  if (found === undefined) throw new RegistryError(40403, 'Schema not found');
  return versionBody(call, found);
}

function testCompatibility(call: Call): object {
  let among = subjects.versionsOf(call.state, call.subject);
  if (call.number !== '') {
    const version = versionIn(call);
    among =
      version === subjects.latest ? among.slice(-1) : [subjects.requireVersion(among, version)];
  }
  const messages = call.registry.conflicts(call.subject, schemaIn(call), among);
  return { is_compatible: messages.length === 0, ...(flag(call, 'verbose') ? { messages } : {}) };
}

function getConfig(call: Call): object {
  const { state, subject } = call;
  if (subject && !subjects.ownLevelOf(state, subject) && !flag(call, 'defaultToGlobal'))
    throw new RegistryError(40408, `Subject '${subject}' has no compatibility level of its own`);
  return { compatibilityLevel: subjects.levelOf(state, subject || null) };
}

function putConfig(call: Call): object {
  const compatibility = levelIn(call);
  subjects.setLevel(call.state, call.subject || null, compatibility);
  return { compatibility };
}

function deleteConfig(call: Call): object {
  const { state, subject } = call;
  if (subject && !subjects.ownLevelOf(state, subject))
    throw new RegistryError(40401, `Subject '${subject}' not found.`);
  const before = getConfig(call);
  subjects.setLevel(state, subject || null, null);
  return before;
}
