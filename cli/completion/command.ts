import { Args } from '@oclif/core';
import { BaseCommand } from '../shared/base-command.ts';
import { type Shell, shells } from './scripts.ts';
import { listCompletions } from './completions.ts';

export default class Completion extends BaseCommand {
  static override readonly summary = 'Print a shell completion script.';

  static override readonly description =
    'Load the script in the startup file of your shell. It completes the commands, flags and values of the dtest version that printed it.';

  static override readonly examples = [
    'source <(<%= config.bin %> <%= command.id %> bash)   # in ~/.bashrc',
    'source <(<%= config.bin %> <%= command.id %> zsh)    # in ~/.zshrc, after compinit',
    '<%= config.bin %> <%= command.id %> fish | source    # in ~/.config/fish/config.fish',
  ];

  static override readonly args = {
    shell: Args.string({
      required: true,
      options: Object.keys(shells),
      description: 'Shell to print the script for.',
    }),
  };

  async run(): Promise<unknown> {
    const { args } = await this.parse(Completion);
    const script = shells[args.shell as Shell](listCompletions(this.config.commands));
    this.say(script);
    return { schema: 2, shell: args.shell, script };
  }
}
