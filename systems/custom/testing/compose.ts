import { findCompose } from '../compose/compose-cli.ts';

/** Tests that read a Compose file are skipped without Compose. `.ci/conda` installs it. */
export const lacksCompose = findCompose() === undefined;
