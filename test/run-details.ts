import * as fc from 'fast-check';

/** Runs a property, and returns its details even if it fails. */
export async function runDetails<T>(
  property: fc.Property<T>,
  parameters: fc.Parameters<T> = {},
): Promise<fc.RunDetails<T>> {
  let details: fc.RunDetails<T> | undefined;
  const keep: fc.Plugin<T> = () => ({
    onAllRunsComplete: (all) => {
      details = all;
    },
  });
  // The default plugin throws on a failure.
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [keep] });
  return details!;
}
