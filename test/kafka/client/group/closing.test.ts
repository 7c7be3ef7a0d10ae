import { describe, expect, it } from 'vitest';
import { GroupLab } from './group-lab.ts';

describe.each(['classic', 'consumer'] as const)('a consumer of protocol %s', (protocol) => {
  it('closes at once, also where a listener has waited for its application', async () => {
    const lab = new GroupLab();
    const app = await lab.app({ groupProtocol: protocol });
    await lab.pass(1);
    expect(app.told).toEqual([]);
    let isClosed = false;
    void app.close().then(() => {
      isClosed = true;
    });
    await lab.pass(1);
    expect(isClosed).toBe(true);
  });
});
