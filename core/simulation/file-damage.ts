export const damageCauses = ['power loss', 'failed sync', 'corruption', 'wipe'] as const;

/** A change of a file that the simulator has made, and not the program that owns the file. */
export interface FileDamage {
  /** After a `failed sync`, the bytes may have stayed readable until a later power loss. */
  readonly cause: (typeof damageCauses)[number];
  /** Absent if not recorded. */
  readonly form?: DamageForm;
  /** If a power loss has undone a rename, this is the name whose file is now another one, or missing. */
  readonly path: string;
  /** The offsets between which the file differs from what the program could read before. */
  readonly range: readonly [from: number, to: number];
  /** Whether only the rules of POSIX allow it, so that neither ext4 nor XFS would do it. */
  readonly needsPosix: boolean;
  /** A sentence that begins with the path, such as `/data/log is gone; it had 12 bytes`. */
  readonly description: string;
}

/**
 * What a program finds in place of the bytes that it has lost.
 * - `truncated`: the file ends before them.
 * - `zeros`, `old-bytes`: the file has their place, with zeros or with its earlier content.
 * - `missing`: the file is gone.
 * - `earlier-file`: an unsynced rename or removal was undone.
 * - `extended`: an unsynced truncation was undone.
 * - `flipped-bit`: one bit differs.
 */
export type DamageForm = (typeof damageForms)[number];

export const damageForms = [
  'truncated',
  'zeros',
  'old-bytes',
  'missing',
  'earlier-file',
  'extended',
  'flipped-bit',
] as const;

export const posixClause = ', as only POSIX allows';

/** Returns the description, and says if only POSIX allows the damage. */
export function describeDamage({ description, needsPosix }: FileDamage): string {
  return `${description}${needsPosix ? posixClause : ''}`;
}
