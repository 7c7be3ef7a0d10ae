/** Runs the phases of a trial with `cluster: false`, which has services but no Kafka brokers. */

import { finishServices } from '../services/service-phases.ts';
import { KafkaRunning } from './running.ts';

export class ServicesRunning extends KafkaRunning {
  override async setUp(): Promise<void> {}

  override onHealing(): () => void {
    return () => {};
  }

  override async settle(): Promise<void> {}

  override async finish(): Promise<void> {
    await finishServices(this.experiment, true, this.finalWait);
    // The checks learn of the last process exit in a later event, so run a little longer.
    await this.experiment.runUntil(this.experiment.world.now + 1_000);
    this.experiment.services!.conclude(true);
  }
}
