import { registerHooks, setSourceMapsSupport } from 'node:module';
import { pathToFileURL } from 'node:url';
import { entryUrl } from '../../core/entry-point.ts';
import { messageOf } from '../../core/message-of.ts';
import { isProtocolDefinition } from '../protocols/custom/define-protocol.ts';
import { toProtocol } from '../protocols/custom/to-protocol.ts';
import { runProgram } from './program.ts';

/**
 * Entry point of the server for a custom protocol: `node bundled/server/own-protocol.ts
 * '<HostConfig as JSON>' FILE [BUNDLING_ERROR]`. In FILE, `import … from 'dtest'` resolves to only the
 * part of dtest that a node needs, because a container has nothing else.
 */
const [, , config, file = '', bundlingError] = process.argv;
const apiUrl = entryUrl('bundled/protocols/custom/node-api.ts').href;
setSourceMapsSupport(true);
registerHooks({
  resolve(specifier, context, next) {
    try {
      return specifier === 'dtest' ? { url: apiUrl, shortCircuit: true } : next(specifier, context);
    } catch (cause) {
      const advice =
        bundlingError === undefined
          ? 'dtest brings packages along if it can bundle them: npm install --save-dev rolldown'
          : `dtest could not bundle the packages: ${bundlingError}`;
      throw Object.assign(cause as Error, { message: `${messageOf(cause)}; ${advice}` });
    }
  },
});
const { default: definition } = (await import(pathToFileURL(file).href)) as {
  readonly default?: unknown;
};
if (!isProtocolDefinition(definition)) {
  throw new Error(`expected ${file} to export a protocol as default, got ${typeof definition}`);
}
await runProgram(config, { [definition.name]: () => toProtocol(definition) });
