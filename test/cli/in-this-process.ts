import { runRequest } from '../../src/sweep/trial/run-request.ts';

/** A runner without workers. It runs one request at a time. */
export function inThisProcess() {
  let previous = Promise.resolve();
  const run = (request) => {
    const response = previous.then(() => runRequest(request));
    previous = response.catch(() => {});
    return response;
  };
  return { count: 1, run };
}
