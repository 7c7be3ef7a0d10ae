/** A container image that is ready to run. */

/** The image's configuration. A text or a list that it does not set is empty. */
export interface ImageSettings {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** `name`, `uid`, `name:group` or `uid:gid`. */
  readonly user: string;
  readonly workdir: string;
  readonly stopSignal: string;
  /** A command. One that the image gives as a text begins with its shell. */
  readonly healthCheck: readonly string[];
  /** The folders of its VOLUME instructions, which its files may lack. */
  readonly volumes: readonly string[];
  /** The TCP ports that it exposes, in ascending order. */
  readonly ports: readonly number[];
}

export interface Image {
  /** `sha256:` and the hash of its configuration, as Podman shows it. */
  readonly id: string;
  /**
   * The folder with its files, which nothing may change. All of them belong to the present user.
   * native/files/owners.c says how the image's owners are stored.
   */
  readonly root: string;
  readonly settings: ImageSettings;
}

/** Its message names the remedy, and no field. */
export class ImageError extends Error {}
