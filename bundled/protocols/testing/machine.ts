import type { Command, ConsensusSnapshot } from '../consensus.ts';

/** A minimal state machine that records every command, including no-ops. Its snapshot is JSON. */
export class Machine {
  commands: Command[] = [];

  get appliedIndex(): number {
    return this.commands.length;
  }

  restore({ index, machine }: ConsensusSnapshot): void {
    this.commands = JSON.parse(machine) as Command[];
    if (this.appliedIndex === index) return;
    throw new Error(`expected the state of index ${index}, got ${this.appliedIndex} commands`);
  }

  snapshot(): string {
    return JSON.stringify(this.commands);
  }
}

export function formatCommand(command: unknown): string {
  return typeof command === 'string' ? command : JSON.stringify(command);
}
