// env: FORCE_COLOR=1
import { styleText } from 'node:util';

console.log(JSON.stringify(styleText('red', 'a')));
process.env.FORCE_COLOR = '0';
console.log(
  JSON.stringify([styleText('red', 'a'), styleText('red', 'a', { validateStream: false })]),
);
