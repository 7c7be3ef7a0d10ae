/**
 * Every node reports every record of the metadata log, which in a large cluster is most of a trace.
 * A view of the cluster needs only the first report of each record.
 */
const metadataKinds = new Set(
  ['partition', 'broker', 'topic', 'setting'].map((of) => `${of}-committed`),
);

/** Returns a test for observations that repeat a metadata record. Call it in trace order. */
export function repeatFinder(): (kind: string, offset: unknown) => boolean {
  let newest = -1;
  return (kind, offset) => {
    if (!metadataKinds.has(kind) || typeof offset !== 'number') return false;
    if (offset <= newest) return true;
    newest = offset;
    return false;
  };
}
