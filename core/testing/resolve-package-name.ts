// Examples and test nodes import the package by its name, which resolves only after a build.
import { registerHooks } from 'node:module';

const examples = new URL('../../examples/', import.meta.url).href;
const index = new URL('../../index.ts', import.meta.url).href;

registerHooks({
  resolve(specifier, context, next) {
    const { parentURL = '' } = context;
    const isOurs = parentURL.startsWith(examples) || parentURL.endsWith('.node.js');
    return next(specifier === 'dtest' && isOurs ? index : specifier, context);
  },
});
