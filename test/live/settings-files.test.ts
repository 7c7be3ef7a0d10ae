/** `serve` and `audit` read the same settings from each form of file. */
import { expect, it } from 'vitest';
import { parseInput } from '../../src/audit/files/read.ts';
import { settingsOfFile } from '../../src/live/settings/given.ts';

const valuesOf = (settings: readonly { name: string; value: string }[]) =>
  Object.fromEntries(settings.filter(({ name }) => name).map(({ name, value }) => [name, value]));

const [a, b] = ['KAFKA_NODE_ID', 'KAFKA_BROKER_RACK'];
const service = 'services:\n  kafka:\n    image: apache/kafka\n';

it.each([
  ['several variables in ENV', `FROM k\nENV PATH=/a ${a}=3 \\\n    ${b}="x y"`],
  ['comments in ENV', `from k\nenv ${a}=3 \\ \n# why\n\n  ${b}=x\\ y`],
  ['the old ENV', `FROM k\nENV ${a} 3\nENV ${b} x y`],
  ['ARG', `ARG ID=3\nFROM k\nARG ID\nENV ${a}=$ID ${b}="\${R:-x} y"`],
  ['stages', `FROM k AS a\nENV ${a}=3\nFROM k\nENV KAFKA_X_Y=1\nFROM a\nENV ${b}='x y'`],
  ['another escape', `# escape=\`\nFROM k\nENV ${a}=3 \`\n ${b}="x y"`],
  ['a here-document', `FROM k\nENV ${a}=3 ${b}="x y"\nRUN cat <<END\nenv ${a}=4\nEND`],
  ['ENV without FROM', `ENV ${a}=3 PATH=/a\nENV A=1 ${b}="x y"`],
  ['export', `export ${a}=3 ${b}='x y' # ${a}=4`],
  ['export -p', `declare -x ${a}="3"\ndeclare -x ${b}="x y"`],
  ['PowerShell', `$env:${a} = "3"\n$env:${b} = 'x y'`],
  ['docker run', `docker run -e ${a}=3 \\\n  --env "${b}=x y" apache/kafka`],
  ['docker inspect', `[\n  "${a}=3",\n  "${b}=x y"\n]`],
  ['a flow mapping', `${service}    environment: { ${a}: 3, ${b}: x y }`],
  ['a list', `${service}    environment: [${a}=3, "${b}=x y"]`],
  [
    'folded text',
    `${service}    environment:\n      ${a}: 3\n      ${b}: >-\n        x\n        y`,
  ],
  [
    'anchors',
    `x-a: &a\n  ${a}: 3\nx-b:\n  ${a}: 4\n${service}    environment:\n      <<: *a\n      ${b}: x y`,
  ],
  ['JSON', JSON.stringify({ services: { k: { environment: { [a]: '3', [b]: 'x y' } } } }, null, 2)],
])('reads %s', (_, text) => {
  const expected = { 'node.id': '3', 'broker.rack': 'x y' };
  for (const saved of [text, `\ufeff${text.replaceAll('\n', '\r\n')}\r\n`]) {
    expect(valuesOf(settingsOfFile('f', saved))).toEqual(expected);
    expect(valuesOf(parseInput('f', saved).entries)).toEqual(expected);
  }
});

it.each([
  ['KAFKA_A_B=User:CN=a, OU=b', 'User:CN=a, OU=b'],
  ['KAFKA_A_B="Plain required user_a=\\"b\\";"', 'Plain required user_a="b";'],
  ['a.b=c KAFKA_D=e', 'c KAFKA_D=e'],
  [`${service}    environment: [KAFKA_A_B=$$c$D]`, `$c\${D}`],
])('keeps the value of %j whole', (text, value) => {
  expect(valuesOf(settingsOfFile('f', text))).toEqual({ 'a.b': value });
});

it.each([
  [`FROM k\nENV ${a}=3 hunter2`, 'f:2: expected ENV name=value'],
  [`${service}    env_file: kafka.env`, 'f:3: env_file is not followed'],
  [`${service}   environment: "hunter2`, 'f:4: invalid YAML'],
  ['KafkaServer {\n  Plain required user_a="hunter2";\n};', 'f:1: JAAS files are not read'],
  [`env:\n  - name: ${a}\n    value: "3"`, 'f:2: Kubernetes manifests are not read'],
  ['a\0.\0b\0=\0', 'f:1: the file is not UTF-8 text'],
  ['{ "password": "hunter2" }', 'no settings found'],
])('refuses %j', (text, message) => {
  for (const read of [settingsOfFile, parseInput]) {
    expect(() => read('f', text)).toThrow(message);
    expect(() => read('f', text)).not.toThrow('hunter2');
  }
});

it('serve takes the one service that is a node', () => {
  const two = (variable: string): string =>
    `${service}    environment:\n      ${a}: 1\n  other:\n    environment:\n      ${variable}: 2`;
  expect(settingsOfFile('f', two(b))).toMatchObject([{ name: 'node.id', source: 'f:5' }]);
  expect(() => settingsOfFile('f', two(a))).toThrow('f:8: a second service is a Kafka node');
});
