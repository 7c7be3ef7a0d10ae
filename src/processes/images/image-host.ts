/** The user and the variables of a process from an image. Nothing comes from the host. */

import type { Launch } from '../../services/commands/wiring.ts';
import { hiddenRandomness } from '../toolchain/fixed-host.ts';
import { systemPath } from '../toolchain/search-path.ts';
import { type Account, accountIn } from './account.ts';
import type { Image } from './image.ts';

export class ImageHost {
  readonly inherited = {};
  readonly account: Account;
  readonly #env: Launch['env'];

  constructor(image: Image, machine: string, user = '') {
    this.account = accountIn(image, user);
    this.#env = {
      PATH: systemPath,
      HOME: this.account.home,
      HOSTNAME: machine,
      // `npm start` would ask the registry, which the trial does not have.
      NPM_CONFIG_UPDATE_NOTIFIER: 'false',
      ...hiddenRandomness,
    };
  }

  /** The message `ids`. native/calls/ids.c reads it. */
  get ids(): Uint8Array {
    const { uid, gid, otherGroups } = this.account;
    return new Uint8Array(Uint32Array.of(uid, gid, ...otherGroups).buffer);
  }

  /** With the whole environment. */
  placed({ words, env }: Launch): Launch {
    return { words, env: { ...this.#env, ...env } };
  }
}
