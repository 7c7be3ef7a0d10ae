import { flow, type Scenario, scenario } from 'ordeal';
import { mailServer } from './mail-server.ts';

const http = 'http://api:3000/users';

export const welcome = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'Every new user gets a mail.',
    cluster: false,
    machines: {
      api: { entry: new URL('./service.mjs', import.meta.url), env },
      mail: { dependency: mailServer },
    },
    load: [{ http, perSecond: 5, request: (n) => ({ body: { id: `u${n}` } }) }],
    expect: [
      flow({
        from: { http },
        to: { dependency: 'mail' },
        id: (record) => JSON.parse(record.value).id,
      }),
    ],
    phases: { chaosMs: 30_000 },
  });

export default welcome('welcome');
