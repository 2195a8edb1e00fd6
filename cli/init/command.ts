import { createInterface } from 'node:readline';
import { Flags } from '@oclif/core';
import { BaseCommand } from '../shared/base-command.ts';

export default class Init extends BaseCommand {
  static override readonly summary =
    'Generate dtest.system.ts for the service in the current directory.';

  static override readonly description =
    'Reads the start commands and the curl, redis-cli and nc examples in the README and start scripts, the Compose file, Helm charts, Kubernetes manifests, the Procfile, the Dockerfile, package scripts, OpenAPI descriptions and .proto files. It does not read source code. On a terminal it asks for what they do not state; otherwise it lists what is open. A comment in the generated file gives the origin of each line. Existing files are not overwritten without --force.';

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> --start "./kv --port 7001 --peers :7002,:7003" --start "./kv --port 7002 --peers :7001,:7003"',
    '<%= config.bin %> <%= command.id %> --curl "curl -X PUT localhost:7001/kv/a -d 5" --curl "curl localhost:7001/kv/a"',
    '<%= config.bin %> <%= command.id %> --manifest charts/kv   # test a Helm chart on Kubernetes',
    '<%= config.bin %> <%= command.id %> --force   # overwrite the file',
  ];

  static override readonly flags = {
    start: Flags.string({
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'COMMAND',
      description:
        'The command line of a node, with its environment variables. Repeat it for each node.',
    }),
    curl: Flags.string({
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'COMMAND',
      description: 'A curl command. Give one that writes a value and one that reads the same key.',
    }),
    manifest: Flags.string({
      helpValue: 'PATH',
      exclusive: ['start'],
      description:
        'A Helm chart, a kustomization, or a file or directory of Kubernetes manifests. The pods of its StatefulSet are the nodes.',
    }),
    nodes: Flags.integer({
      helpValue: 'N',
      char: 'n',
      min: 1,
      max: 49,
      description: 'Number of nodes. Default: as many as the start commands state.',
    }),
    force: Flags.boolean({
      default: false,
      description: 'Overwrite an existing system file.',
    }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Init);
    const [{ init }, { formatInitResult }] = await Promise.all([
      import('./generate/init.ts'),
      import('./format.ts'),
    ]);
    const { force, start, curl, manifest, nodes } = flags;
    const isInteractive = process.stdin.isTTY && process.stdout.isTTY && !this.jsonEnabled();
    const ask = isInteractive ? askOnTerminal : undefined;
    const done = await init({ folder: process.cwd(), force, start, curl, manifest, nodes, ask });
    this.say(formatInitResult(done));
    return done;
  }
}

/** Resolves with the answer, or with an empty string at the end of the input. */
function askOnTerminal(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  return new Promise((resolve) => {
    terminal.once('SIGINT', () => process.kill(process.pid, 'SIGINT'));
    terminal.once('close', () => resolve(''));
    terminal.question(question, (answer) => {
      resolve(answer.trim());
      terminal.close();
    });
  });
}
