import { Flags } from '@oclif/core';
import { kubernetesOptions } from '../../plan/options/kubernetes.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { formatChecks, listAvailableWorlds } from './format.ts';

export default class Doctor extends BaseCommand {
  static override readonly summary =
    'Check this machine, and explain how to install what is missing.';

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> --json',
    '<%= config.bin %> <%= command.id %> --context kind-kind',
  ];

  static override readonly flags = {
    context: Flags.string({
      helpValue: 'NAME',
      description:
        "Check the Kubernetes cluster of this kubectl context instead. It runs dtest's helper image in a temporary namespace.",
    }),
    'helper-image': Flags.string({
      helpValue: 'IMAGE',
      dependsOn: ['context'],
      description: kubernetesOptions.helperImage.description,
    }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Doctor);
    const { diagnoseMachine } = await import('../../plan/worlds/diagnose.ts');
    const findings = await diagnoseMachine({
      context: flags.context,
      helperImage: flags['helper-image'],
    });
    this.say(formatChecks(findings));
    process.exitCode = listAvailableWorlds(findings).length > 0 ? exitCodes.valid : exitCodes.error;
    return { findings };
  }
}
