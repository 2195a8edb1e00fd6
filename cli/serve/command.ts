import { Flags } from '@oclif/core';
import { BaseCommand } from '../shared/base-command.ts';
import { storeFlag } from '../shared/flags.ts';

export default class Serve extends BaseCommand {
  static override readonly summary = 'Browse the results directory in a local web interface.';

  static override readonly description = [
    'Lists and filters runs, benchmarks, campaigns and explorations. It also shows reports, trends, comparisons and runs in progress, and can download or delete results. Press Ctrl-C to stop it.',
    'The server accepts only local connections. It has no authentication: with --allow-remote, anyone who can reach the port can read and delete results.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> --open',
    '<%= config.bin %> <%= command.id %> --port 8080 --store nightly/store',
    '<%= config.bin %> <%= command.id %> --host 0.0.0.0 --allow-remote   # for example in a container',
  ];

  static override readonly flags = {
    port: Flags.integer({
      char: 'p',
      min: 0,
      max: 65_535,
      default: 7878,
      helpValue: 'PORT',
      description: 'Port to listen on; 0 selects a free port.',
    }),
    host: Flags.string({
      default: '127.0.0.1',
      helpValue: 'ADDRESS',
      description: 'Address to listen on. A non-loopback address requires --allow-remote.',
    }),
    'allow-remote': Flags.boolean({
      default: false,
      description: 'Allow a --host that other machines can reach, without authentication.',
    }),
    open: Flags.boolean({ default: false, description: 'Open the page in a browser.' }),
    store: storeFlag,
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Serve);
    const { serveStore } = await import('./serve.ts');
    return serveStore({ ...flags, remote: flags['allow-remote'] }, (text) => this.say(text));
  }
}
