import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ImageFiles } from '../../../src/processes/images/image-files.ts';
import { openImage } from '../../../src/processes/images/store/open-image.ts';
import { go } from '../../../src/processes/stacks/go.ts';
import { Sources } from '../../../src/processes/stacks/sources.ts';
import { Workspace } from '../../../src/processes/workspace.ts';
import { canRunImages, folderWith, imageOf, useOwnFolder } from './machine-kit.ts';

useOwnFolder();

function sourcesOf(project, inImage, mounts = {}) {
  const [cwd, workspace] = [folderWith(project), new Workspace()];
  onTestFinished(() => workspace.close());
  const entries = Object.entries(inImage).map(([path, content]) => ({ path, content }));
  const image = openImage(imageOf(entries), cwd);
  return { cwd, sources: new Sources(new ImageFiles(image, workspace, 'app', { cwd, mounts })) };
}

describe.runIf(canRunImages())('the source of a frame in an image', () => {
  it('is the file of the project that has the same content, or that is mounted there', () => {
    const { cwd, sources } = sourcesOf(
      { 'a/main.py': 'a', 'b/main.py': 'b', 'live/edit.py': 'new', 'json.py': 'same' },
      { 'app/main.py': 'b', 'app/live/edit.py': 'old', 'usr/lib/python3.11/json.py': 'same' },
      { '/app/live': 'live' },
    );
    expect(sources.at('/app/main.py')).toBe(join(cwd, 'b/main.py'));
    expect(sources.at('/app/live/edit.py')).toBe(join(cwd, 'live/edit.py'));
    expect(sources.at('/usr/lib/python3.11/json.py')).toBeUndefined();
    for (const folder of ['/app', '/app/live']) expect(sources.at(folder)).toBeUndefined();
    expect(sources.outdated).toBeUndefined();
  });

  it('is unknown if the project has changed since the build', () => {
    const { sources } = sourcesOf({ 'main.py': 'new' }, { 'app/main.py': 'old' });
    expect(sources.at('/app/main.py')).toBeUndefined();
    expect(sources.outdated).toBe('/app/main.py');
  });

  it("follows from a Go function's package, wherever the program was built", () => {
    const project = { 'go.mod': 'module example.test/shop', 'server.go': '', 'db/server.go': '' };
    const { cwd, sources } = sourcesOf(project, { shop: '' });
    const fileOf = (name, path) => go.fileOf({ name, path, line: 1 }, sources);
    expect(fileOf('main.serve', '/go/src/app/server.go')).toBe(join(cwd, 'server.go'));
    expect(fileOf('example.test/shop/db.Open', '/src/db/server.go')).toBe(
      join(cwd, 'db/server.go'),
    );
    expect(fileOf('net/http.Serve', '/usr/local/go/src/net/http/server.go')).toBeUndefined();
  });
});
