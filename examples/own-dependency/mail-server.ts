/** A mail server as a dependency. A client sends one line for each mail, and gets `OK` back. */
import type { Dependency, Entry } from 'ordeal';

const port = 2525;

export const mailServer: Dependency = {
  kind: 'mailServer',
  standIn: 'A line protocol ran in place of SMTP.',
  packages: [],
  port,
  env: (host) => ({ MAIL_HOST: host, MAIL_PORT: String(port) }),
  protocol() {
    let [requests, responses] = [0, 0];
    const effect = { effect: 'request', operation: 'send mail' } as const;
    const fail = () => ({ request: null, response: Buffer.from('ERROR\n') });
    return {
      request(bytes) {
        const length = bytes.indexOf('\n') + 1;
        return length === 0 ? null : { length, id: requests++, effect, fail };
      },
      response(bytes) {
        const length = bytes.indexOf('\n') + 1;
        return length === 0 ? null : { length, id: responses++ };
      },
    };
  },
  async create(trial) {
    // A delivered mail stays delivered, so this list outlives the server's processes.
    const delivered: Entry[] = [];
    let isListening = false;
    return {
      program(host) {
        isListening = false;
        host.network.listen(
          port,
          (connection) => {
            const decoder = new TextDecoder();
            let unread = '';
            return {
              onData(bytes) {
                const lines = (unread + decoder.decode(bytes, { stream: true })).split('\n');
                unread = lines.pop()!;
                for (const value of lines) {
                  delivered.push({ origin: trial.originOf(connection.peer), record: { value } });
                  connection.write(new TextEncoder().encode('OK\n'));
                }
              },
              onClose() {},
            };
          },
          (error) => {
            isListening = error === null;
          },
        );
        return { stop: () => host.exit(0, 'asked to stop') };
      },
      isReady: () => isListening,
      end: () => ({ entries: () => delivered }),
    };
  },
};
