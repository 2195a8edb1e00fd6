import { createInterface } from 'node:readline';
import { Flags } from '@oclif/core';
import { BaseCommand } from '../shared/base-command.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Init extends BaseCommand {
  static override readonly summary =
    'Generate dtest.system.ts for the service in the current directory.';

  static override readonly description =
    'Reads the start commands and the examples of a write and a read in the README and start ' +
    'scripts, the Compose file, Helm charts, Kubernetes manifests, the Procfile, ' +
    'the Dockerfile, package scripts, OpenAPI descriptions, and .http and .proto files. ' +
    'It does not read source code. On a terminal it shows what it found, ' +
    'so that you can correct it; otherwise it lists what is open. ' +
    'A comment in the generated file gives the origin of each line. ' +
    'Existing files are not overwritten without --force.';

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> --start "./kv --port 7001 --peers :7002,:7003" --start "./kv --port 7002 --peers :7001,:7003"',
    '<%= config.bin %> <%= command.id %> --curl "curl -X PUT localhost:7001/kv/a -d 5" --curl "curl localhost:7001/kv/a"',
    '<%= config.bin %> <%= command.id %> --curl "redis-cli -p 7001 SET a 5" --curl "redis-cli -p 7001 GET a"',
    '<%= config.bin %> <%= command.id %> --manifest charts/kv   # test a Helm chart on Kubernetes',
    '<%= config.bin %> <%= command.id %> --force   # overwrite the file',
    '<%= config.bin %> <%= command.id %> --ci   # write a GitHub workflow for the system file',
  ];

  static override readonly flags = {
    start: Flags.string({
      helpGroup: 'System',
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'COMMAND',
      description:
        'The command line of a node, with its environment variables. Repeat it for each node.',
    }),
    setup: Flags.string({
      helpGroup: 'System',
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'COMMAND',
      description:
        'A command that forms the cluster once the nodes run, such as a request to join.',
    }),
    curl: Flags.string({
      helpGroup: 'System',
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'COMMAND',
      description:
        "A call with curl, redis-cli, nc or the service's own client, or a transcript. Give one that writes a value and one that reads the same key.",
    }),
    manifest: Flags.string({
      helpGroup: 'System',
      helpValue: 'PATH',
      exclusive: ['start'],
      description:
        'A Helm chart, a kustomization, or a file or directory of Kubernetes manifests. The pods of its workloads are the nodes.',
    }),
    nodes: Flags.integer({
      helpGroup: 'System',
      helpValue: 'N',
      char: 'n',
      min: 1,
      max: 49,
      description: 'Number of nodes. Default: as many as the start commands state.',
    }),
    template: Flags.boolean({
      helpGroup: 'System',
      allowNo: true,
      description:
        'Derive one command for any number of nodes and any ports, ' +
        'instead of keeping the command of each node. Default: ' +
        'if the commands do not start a whole cluster on this machine, ' +
        'or it has no network namespaces.',
    }),
    ci: Flags.boolean({
      helpGroup: 'Output',
      default: false,
      exclusive: ['start', 'setup', 'curl', 'manifest', 'nodes', 'template'],
      description:
        'Write a GitHub workflow that builds the project and tests its existing system file, and keep the results out of Git.',
    }),
    force: Flags.boolean({
      helpGroup: 'Output',
      default: false,
      description: 'Overwrite an existing system file, or with --ci an existing workflow.',
    }),
  };

  static readonly commonFlags: CommonFlags = {
    start: 'The command line of a node. Repeatable.',
    setup: 'A command that forms the cluster.',
    curl: 'An example of a call to the service. Repeatable.',
    manifest: 'A Helm chart or Kubernetes manifests.',
    nodes: 'Number of nodes.',
    ci: 'Write a GitHub workflow.',
    force: 'Overwrite an existing system file.',
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Init);
    if (flags.ci) return this.writeWorkflow(flags.force);
    const { init } = await import('./generate/init.ts');
    const { formatInitResult } = await import('./format.ts');
    const { force, start, setup, curl, manifest, nodes, template } = flags;
    const isInteractive = process.stdin.isTTY && process.stdout.isTTY && !this.jsonEnabled();
    using terminal = isInteractive ? openTerminal() : undefined;
    const input = { start, setup, curl, manifest, nodes, template, hasEngine, ask: terminal?.ask };
    const done = await init({ directory: process.cwd(), force, ...input });
    const result = { ...done, ...(await findSimulationObstacle(done.system)) };
    this.say(formatInitResult(result));
    return result;
  }

  private async writeWorkflow(force: boolean): Promise<unknown> {
    const { writeWorkflow } = await import('./workflow/write-workflow.ts');
    const { formatWorkflowResult } = await import('./format.ts');
    const onProgress = (doing: string): void => this.logToStderr(doing);
    const result = await writeWorkflow({ directory: process.cwd(), force, onProgress });
    this.say(formatWorkflowResult(result));
    return result;
  }
}

async function findSimulationObstacle(file: string): Promise<{ readonly notSimulated?: string }> {
  const { findSystem } = await import('../../plan/registry/find-system.ts');
  const { whyNotSimulatedByCommand } = await import('../../plan/worlds/compatibility.ts');
  const reason = await findSystem(`./${file}`).then(
    whyNotSimulatedByCommand,
    // A file with open items need not load yet. `dtest try` reports the error in full.
    () => 'it does not load yet; dtest try says why',
  );
  return reason === null ? {} : { notSimulated: reason };
}

async function hasEngine(): Promise<boolean> {
  const { loadWorld } = await import('../../plan/worlds/worlds.ts');
  return (await (await loadWorld('docker')).unavailable()) === null;
}

interface Terminal extends Disposable {
  /** Resolves with the answer, or with an empty string at the end of the input. */
  readonly ask: (question: string) => Promise<string>;
}

/** One interface reads all answers, so that no line of a pasted block is lost. */
function openTerminal(): Terminal {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const lines = terminal[Symbol.asyncIterator]();
  let isOpen = true;
  terminal.once('close', () => (isOpen = false));
  terminal.once('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  const ask = async (question: string): Promise<string> => {
    const start = question.lastIndexOf('\n') + 1;
    process.stdout.write(question.slice(0, start));
    terminal.setPrompt(question.slice(start));
    if (isOpen) terminal.prompt();
    const next = await lines.next();
    const answer = next.done === true ? '' : next.value.trim();
    return answer.endsWith('\\') ? `${answer.slice(0, -1).trim()} ${await ask('> ')}` : answer;
  };
  return { ask, [Symbol.dispose]: () => terminal.close() };
}
