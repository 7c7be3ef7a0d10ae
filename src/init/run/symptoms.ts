/** Recognises a service that runs, but lacks a variable. */

import { basename, relative } from '../../base/paths.ts';
import { isFile } from '../../node-runtime/loader/package-files.ts';
import { unreachedBy } from '../../services/checks/works.ts';
import type { DraftService } from '../draft.ts';
import { Repository } from '../read/repository.ts';
import type { Session } from './session.ts';
import { consumes, wordsOf } from './start-up.ts';
import { supplyVariables, unsetOf } from './variables.ts';

/** The simulation chooses a port from here on for a server that names none. */
const firstChosenPort = 32_768;

/** Returns whether a service that does not work has got further variables. */
export function supplyMissing(session: Session, hasHadInputs: boolean): boolean {
  const { draft, services, watcher } = session;
  const supplied = draft.services.filter((service) => {
    const last = session.processesOf(service).at(-1);
    if (last === undefined) return false;
    if (service.command) {
      if (service.problem !== undefined && mountExamples(session, service)) return true;
      // Its own settings are not enough, so it gets the usual variables.
      const lacksSettings =
        service.defaultEnv === false &&
        service.problem !== undefined &&
        session.missedUs.size === 0;
      if (lacksSettings) delete service.defaultEnv;
      return lacksSettings;
    }
    const topics = [
      ...session.topicsReadBy(service),
      ...(session.experiment.observer.unknownTopics.get(service.name) ?? []),
    ];
    const writes = session.experiment.history.observed
      .of('produce')
      .filter(({ machine }) => machine === service.name);
    const { brokers } = session.experiment.cluster.topology;
    const hasFailedAtBroker =
      writes.length === 0 &&
      last.loggedError !== null &&
      brokers.some((one) => last.peers.has(one));
    const isCutOff =
      !service.isSetup &&
      (consumes(session, service) || hasFailedAtBroker) &&
      session.topicsReadBy(service).length === 0;
    // A timer without a delay fires each millisecond.
    const floods = !hasHadInputs && writes.length > (session.now - last.startedUs) / 10_000;
    const symptoms = [
      ...unsetOf(session, service)
        .filter((name) => floods && /INTERVAL|DELAY|PERIOD/i.test(name))
        .map((name) => `${name} is missing`),
      ...(service.problem !== undefined || isCutOff ? [wordsOf(session, last)] : []),
      ...unreachedBy(services.context, service.name).filter((one) => /undefined|NaN/.test(one)),
      ...topics.filter((one) => one.includes('undefined')).map(() => 'topic'),
      ...[...last.ports].filter((port) => port >= firstChosenPort).map(() => 'port'),
      ...watcher.output
        .filter(
          ({ machine, text }) =>
            hasHadInputs &&
            machine === service.name &&
            /error/i.test(text) &&
            /topic|secret|Invalid URL|undefined\//i.test(text) &&
            /undefined|must have|invalid|requir/i.test(text),
        )
        .slice(0, 3)
        .map(({ text }) => text),
      ...draft.obstacles
        .filter(
          (one) => hasHadInputs && one.service === service.name && /status 5/.test(one.problem),
        )
        .map(({ problem }) => problem),
    ];
    return symptoms.length > 0 && supplyVariables(session, service, symptoms.join('\n'));
  });
  if (supplied.length > 0)
    draft.topics.push(...draft.topics.splice(0).filter(({ name }) => !name.includes('undefined')));
  return supplied.length > 0;
}

/** Gives a real process the committed example of a missing file that its error names. */
function mountExamples({ draft }: Session, service: DraftService): boolean {
  const found = new Repository(draft.project.root).files.flatMap((example) => {
    const file = example
      .replace(/[.-](example|sample|template|dist)(?=(\.\w+)?$)/, '')
      .replace(/\/env$/, '/.env');
    const at = relative(service.cwd, file);
    const isWanted = service.problem!.includes(basename(file)) && !isFile(file);
    return isWanted && service.mounts?.[at] === undefined ? [[at, example]] : [];
  });
  Object.assign(service, { mounts: { ...service.mounts, ...Object.fromEntries(found) } });
  return found.length > 0;
}
