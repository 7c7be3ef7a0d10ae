/** The date and the files that a trial's processes meet. A scenario sets them, and its plans too. */

import * as z from 'zod';

const isoText = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);

export const environmentFields = {
  /**
   * When the clocks of all machines start, from 1971 to 2090: `2028-02-29` (midnight UTC) or
   * `2028-02-29T23:59:00+01:00`. Default: `2026-01-01`. A trial in real time has the host's date,
   * and refuses this field.
   */
  startDate: z
    .string()
    .refine(
      (text) => isoText.safeParse(text).success && text >= '1971' && text < '2091',
      'expected a date from 1971 to 2090, such as 2028-02-29 or 2028-02-29T23:59:00Z',
    )
    .optional(),
  /**
   * Whether all real processes of a trial see one copy of the project, `HOME` and `/tmp`. If it is
   * not set, a service that fails for lack of another's file makes the trial inconclusive.
   */
  sharedFiles: z.boolean().optional(),
  /**
   * Whether real processes get the folders of your own `PATH`, instead of links to their programs.
   * A seed then repeats only with the same `PATH`.
   */
  hostPath: z.boolean().optional(),
  /**
   * What the disks of services, real servers and Apache Kafka promise at a power loss. With `posix`,
   * a new name is durable only after a sync of its directory. Default: `ext4`.
   */
  fileSystem: z.enum(['ext4', 'posix']).optional(),
  /**
   * Whether a service whose command is `java` starts from a snapshot of its start-up. By default, all
   * seeds but one in ten do that, and their plans say so.
   */
  snapshots: z.boolean().optional(),
};

export type Environment = z.output<z.ZodObject<typeof environmentFields>>;

/** Only the fields that are set. */
export const environmentOf = ({
  startDate,
  sharedFiles,
  hostPath,
  fileSystem,
  snapshots,
}: Environment): Environment => ({
  ...(startDate !== undefined && { startDate }),
  ...(sharedFiles !== undefined && { sharedFiles }),
  ...(hostPath !== undefined && { hostPath }),
  ...(fileSystem !== undefined && { fileSystem }),
  ...(snapshots !== undefined && { snapshots }),
});
