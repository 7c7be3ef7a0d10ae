import { expect, it } from 'vitest';
import { draftOf } from '../../src/init/draft.ts';
import { scenarioText } from '../../src/init/write/scenario-text.ts';
import { kafka, projectOf } from './fixture.ts';

it('drafts a server for an unknown container, without its password, and none for a tool', () => {
  const services = {
    objects: {
      image: 'acme/blobstore:3',
      command: 'serve --password hunter2hunter2',
      ports: ['9001:9001', '19000:9000'],
    },
    ui: { image: 'provectuslabs/kafka-ui', ports: ['8080:8080'] },
  };
  const project = projectOf({
    'package.json': { scripts: { start: 'node main.js' } },
    'main.js': `${kafka}fetch('http://localhost:19000');`,
    'compose.yaml': { services },
  });
  const text = scenarioText('shop', draftOf(project));
  expect(text).toMatch(
    /'blobstore' is in no folder of the PATH.*objects: \{.*'serve'.*port: 9000/s,
  );
  expect(text).not.toMatch(/hunter2|kafka-ui/);
});
