// The command and the package's entries load this first. Its syntax is that of any old Node.
const isNode = !('Bun' in globalThis || 'Deno' in globalThis);

if (isNode && Number.parseInt(process.versions.node, 10) < 26)
  throw new Error(
    `Ordeal needs Node 26 or later, but this is Node ${process.versions.node}: ` +
      'upgrade Node (https://nodejs.org/en/download), then reinstall the packages of your project',
  );
