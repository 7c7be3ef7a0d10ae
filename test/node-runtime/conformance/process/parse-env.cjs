// The result must not depend on the runtime that runs the trial.
const { parseEnv } = require('node:util');

for (const text of [
  '\ufeffA=1\r\nB="a\r\nb"\r\n',
  'A=a#b\nB="a # b" # c\nC=\nD=1\nD=2\nexport E=$D\n# F=1\n',
  'A="a\\"b"\nB="a\\nb\\tc\\r"\nC=\'a\\nb\'\nD="C:\\app\\"\nE="open\nF=1\n',
])
  console.log(JSON.stringify(Object.entries(parseEnv(text)).sort()));
