import { expect, it } from 'vitest';
import { readDockerfile } from '../../src/formats/dockerfile.ts';

it.each([
  ['ENV A=db?a=1&b=2 B=x;y C=(z)#1', { A: 'db?a=1&b=2', B: 'x;y', C: '(z)#1' }],
  ['ENV A two  words & "more" ', { A: 'two  words & more' }],
  [
    'ENV A="a b"\nENV B=$A C=\'$A\' D=\\$A E="it\'s \\"$A\\""',
    { A: 'a b', B: 'a b', C: '$A', D: '$A', E: 'it\'s "a b"' },
  ],
  ['ENV A=b1,\\\nb2 \\\n\n# comment\n  B=2', { A: 'b1,b2', B: '2' }],
  ['# escape=`\nENV A=C:\\app `\n  B=2', { A: 'C:\\app', B: '2' }],
  ['ENV A=1\nRUN <<EOF\nenv A=2 make\nfrom x import y\nEOF\nENV B=2', { A: '1', B: '2' }],
])('reads the variables of %j', (text, env) => {
  expect(readDockerfile(`${text}\n`).env).toEqual(env);
});
