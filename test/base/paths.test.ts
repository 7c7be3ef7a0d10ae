import { describe, expect, it } from 'vitest';
import { pathOfUrl, windowsPaths } from '../../src/base/paths.ts';

describe('paths on Windows', () => {
  const paths = windowsPaths(() => 'C:\\My App');

  it.each([
    ['C:\\My App\\node_modules\\pg', '/My App/node_modules/pg'],
    ['C:\\', '/'],
    ['D:\\data\\a.sql', '/D:/data/a.sql'],
    ['D:\\', '/D:/'],
    ['\\\\server\\share\\a.ts', '/UNC:/server/share/a.ts'],
    ['src\\main.ts', 'src/main.ts'],
  ])('converts %s to %s and back', (native, portable) => {
    expect([native, portable].map(paths.portablePath)).toEqual([portable, portable]);
    expect([native, portable].map(paths.nativePath)).toEqual([native, native]);
  });

  it.each(['c:/app', '/C:/app', '\\\\?\\C:\\app'])('gives %s one spelling', (path) => {
    expect(paths.portablePath(path)).toBe('/app');
  });

  it('leaves the specifier of a package as it is', () => {
    for (const name of ['@nestjs/core', 'node:fs', 'npm:pg', '#own'])
      expect(paths.portablePath(name)).toBe(name);
  });

  it('applies POSIX rules to native paths', () => {
    expect(paths.resolve('src', '..\\a.ts')).toBe('/My App/a.ts');
    expect(paths.resolve('src', 'D:\\a.ts')).toBe('/D:/a.ts');
    expect(paths.relative('C:\\My App', '/My App/src/a.ts')).toBe('src/a.ts');
    expect(paths.join(paths.dirname('C:\\app\\a.ts'), 'b.ts')).toBe('/app/b.ts');
    expect(paths.isAbsolute('C:\\app')).toBe(true);
  });

  it('takes a share as the root if the working directory is on it', () => {
    const onShare = windowsPaths(() => '\\\\server\\share\\app');
    expect(onShare.resolve('a.ts')).toBe('/app/a.ts');
    expect(onShare.nativePath('/app/a.ts')).toBe('\\\\server\\share\\app\\a.ts');
    expect(onShare.portablePath('C:\\app')).toBe('/C:/app');
  });

  it.each([
    ['file:///C:/My%20App/db/', '/My App/db/'],
    ['file:///D:/db', '/D:/db'],
    ['file:///data/a', '/data/a'],
  ])('reads %s as %s', (url, path) => {
    expect(paths.fileURLToPath(url)).toBe(path);
  });

  it('gives a service the URL that it would get on Linux', () => {
    expect(paths.pathToFileURL('C:\\My App\\db\\').href).toBe('file:///My%20App/db/');
  });
});

it.runIf(process.platform !== 'win32').each([
  ['http://localhost:3000/my%20app/db/', '/my app/db/'],
  ['file://host/app/db/', '/app/db/'],
  ['file:///app%2Fdb/', '/app/db/'],
])('takes the folder of migrations %s as %s', (url, path) => {
  expect(pathOfUrl(new URL(url))).toBe(path);
});
