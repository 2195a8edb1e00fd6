/** One line of `dtest doctor`. `help` explains how to get what is missing. */
export interface MachineCheck {
  readonly what: string;
  readonly state: 'good' | 'missing' | 'info';
  readonly found: string;
  readonly help?: string;
  /** A command line that `help` refers to. It is printed without wrapping. */
  readonly command?: string;
}
